/* Makes one call on a node's files fail with EIO, as on a disk with a short fault. Loaded with LD_PRELOAD.
 * TALLY_FAULT_FOLDER names the node's folder, TALLY_FAULT_CALL the kind of call (flush, read, write, open, stat or
 * rename), and TALLY_FAULT_NUMBER which call of that kind fails, from 1. The failure is one line on standard error. */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static int is_chosen(const char *kind)
{
	const char *chosen = getenv("TALLY_FAULT_CALL");

	return chosen && strcmp(chosen, kind) == 0;
}

static int fails(const char *kind, const char *path)
{
	static int calls;

	if (!is_chosen(kind) || !strstr(path, getenv("TALLY_FAULT_FOLDER")))
		return 0;
	if (__atomic_add_fetch(&calls, 1, __ATOMIC_SEQ_CST) != atoi(getenv("TALLY_FAULT_NUMBER")))
		return 0;
	dprintf(2, "injected fault: %s %s\n", kind, path);
	errno = EIO;
	return 1;
}

static int fails_on(const char *kind, int fd)
{
	char link[64], path[2048];
	ssize_t length;

	if (fd <= 2 || !is_chosen(kind))
		return 0;
	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	length = readlink(link, path, sizeof path - 1);
	path[length < 0 ? 0 : length] = 0;
	return fails(kind, path);
}

int fsync(int fd) { return fails_on("flush", fd) ? -1 : REAL(fsync)(fd); }
int fdatasync(int fd) { return fails_on("flush", fd) ? -1 : REAL(fdatasync)(fd); }
ssize_t read(int fd, void *to, size_t n) { return fails_on("read", fd) ? -1 : REAL(read)(fd, to, n); }
ssize_t pread(int fd, void *to, size_t n, off_t at) { return fails_on("read", fd) ? -1 : REAL(pread)(fd, to, n, at); }
ssize_t pread64(int fd, void *to, size_t n, off64_t at) { return pread(fd, to, n, at); }
ssize_t write(int fd, const void *from, size_t n) { return fails_on("write", fd) ? -1 : REAL(write)(fd, from, n); }
int rename(const char *from, const char *to) { return fails("rename", from) ? -1 : REAL(rename)(from, to); }
DIR *opendir(const char *path) { return fails("open", path) ? NULL : REAL(opendir)(path); }
int access(const char *path, int mode) { return fails("stat", path) ? -1 : REAL(access)(path, mode); }
int stat(const char *path, struct stat *found) { return fails("stat", path) ? -1 : REAL(stat)(path, found); }

int statx(int folder, const char *path, int flags, unsigned mask, struct statx *found)
{
	/* Rust's library calls it without a path to learn whether the kernel has it. */
	const char *volatile given = path;

	return given && fails("stat", given) ? -1 : REAL(statx)(folder, path, flags, mask, found);
}

int open(const char *path, int flags, ...)
{
	va_list rest;
	int mode;

	va_start(rest, flags);
	mode = flags & O_CREAT ? va_arg(rest, int) : 0;
	va_end(rest);
	return fails("open", path) ? -1 : REAL(open)(path, flags, mode);
}

int open64(const char *path, int flags, ...) __attribute__((alias("open")));
