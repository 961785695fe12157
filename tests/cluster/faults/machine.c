/* Gives a process a wrong clock, slow or failing flushes, and a boot id that a test can change. Loaded with LD_PRELOAD;
 * TALLY_FAULT_MACHINE names a folder with two files. "settings" is a `struct settings`, which the test overwrites in
 * place while the process runs. "boot_id" is read instead of the kernel's file. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

struct settings {
	int64_t clock_ahead_seconds;
	int64_t flush_ms;
	int64_t flushes_fail;
};

static const volatile struct settings *settings;
static int (*next_clock_gettime)(clockid_t, struct timespec *);
static int (*next_fsync)(int), (*next_fdatasync)(int);
static char boot_id[2048];

__attribute__((constructor)) static void load(void)
{
	const char *folder = getenv("TALLY_FAULT_MACHINE");
	char path[2048];
	int fd;

	if (!folder)
		abort();
	snprintf(boot_id, sizeof boot_id, "%s/boot_id", folder);
	snprintf(path, sizeof path, "%s/settings", folder);
	fd = open(path, O_RDONLY);
	settings = mmap(NULL, sizeof *settings, PROT_READ, MAP_SHARED, fd, 0);
	if (settings == MAP_FAILED)
		abort();
	close(fd);
	next_fsync = dlsym(RTLD_NEXT, "fsync");
	next_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
	next_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *time)
{
	int result;

	/* The constructors of other libraries may run before `load`. */
	if (!next_clock_gettime)
		return (int)syscall(SYS_clock_gettime, clock, time);
	result = next_clock_gettime(clock, time);
	if (result == 0 && clock == CLOCK_REALTIME)
		time->tv_sec += settings->clock_ahead_seconds;
	return result;
}

static int flush(int (*next)(int), int fd)
{
	if (settings->flushes_fail) {
		errno = EIO;
		return -1;
	}
	if (settings->flush_ms)
		usleep(settings->flush_ms * 1000);
	return next(fd);
}

int fsync(int fd)
{
	return flush(next_fsync, fd);
}

int fdatasync(int fd)
{
	return flush(next_fdatasync, fd);
}

int open64(const char *path, int flags, ...)
{
	mode_t mode = 0;
	va_list rest;

	va_start(rest, flags);
	if ((flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE)
		mode = va_arg(rest, mode_t);
	va_end(rest);
	if (strcmp(path, "/proc/sys/kernel/random/boot_id") == 0)
		path = boot_id;
	return openat64(AT_FDCWD, path, flags, mode);
}
