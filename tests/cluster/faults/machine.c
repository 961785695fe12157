/* Gives a process a wrong clock, slow or failing flushes, files that hang, a thread that stops, and a boot id that a
 * test can change. Loaded with LD_PRELOAD.
 * TALLY_FAULT_MACHINE names a folder with two files. "settings" is a `struct settings`, which the test overwrites in
 * place while the process runs. "boot_id" is read instead of the kernel's file. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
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
	/* This thread waits in its handler of SIGUSR2. */
	int64_t stopped_thread;
	/* These calls wait if their file's path contains `hanging_path`. */
	int64_t hanging_calls;
	char hanging_path[256];
};

enum { READS = 1, WRITES = 2, FLUSHES = 4 };

#define NEXT(name) \
	static __typeof__(name) *next; \
	if (!next) \
		next = dlsym(RTLD_NEXT, #name)

static const volatile struct settings *settings;
static int (*next_clock_gettime)(clockid_t, struct timespec *);
static int (*next_fsync)(int), (*next_fdatasync)(int);
static char boot_id[2048];

static void pause_briefly(void)
{
	nanosleep(&(struct timespec){ .tv_nsec = 10000000 }, NULL);
}

static void stop_thread(int signal)
{
	int saved = errno;

	while (settings->stopped_thread == gettid())
		pause_briefly();
	errno = saved;
}

static void hang(int call, int fd)
{
	char link[64], path[2048];
	ssize_t length;

	if (!settings || !(settings->hanging_calls & call))
		return;
	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	length = readlink(link, path, sizeof path - 1);
	path[length < 0 ? 0 : length] = 0;
	if (strstr(path, (const char *)settings->hanging_path))
		while (settings->hanging_calls & call)
			pause_briefly();
}

__attribute__((constructor)) static void load(void)
{
	struct sigaction stopping = { .sa_handler = stop_thread, .sa_flags = SA_RESTART };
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
	sigaction(SIGUSR2, &stopping, NULL);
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
	hang(FLUSHES, fd);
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

ssize_t read(int fd, void *bytes, size_t length)
{
	NEXT(read);
	hang(READS, fd);
	return next(fd, bytes, length);
}

ssize_t pread(int fd, void *bytes, size_t length, off_t offset)
{
	return pread64(fd, bytes, length, offset);
}

ssize_t pread64(int fd, void *bytes, size_t length, off64_t offset)
{
	NEXT(pread64);
	hang(READS, fd);
	return next(fd, bytes, length, offset);
}

ssize_t write(int fd, const void *bytes, size_t length)
{
	NEXT(write);
	hang(WRITES, fd);
	return next(fd, bytes, length);
}

ssize_t pwrite(int fd, const void *bytes, size_t length, off_t offset)
{
	return pwrite64(fd, bytes, length, offset);
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t offset)
{
	NEXT(pwrite64);
	hang(WRITES, fd);
	return next(fd, bytes, length, offset);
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
