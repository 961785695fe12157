/* Stalls the disk of a process. Loaded with LD_PRELOAD; TALLY_FAULT_SWITCH names the switch, a file that contains a part
 * of a path. The next flush of such a path creates "<switch>.begun". From then on every flush and every write in the
 * data directory waits, until the switch is removed. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static atomic_int stalled;

static int has_in_path(int fd, const char *part)
{
	char link[64], path[2048];
	ssize_t length;

	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	length = readlink(link, path, sizeof path - 1);
	path[length < 0 ? 0 : length] = 0;
	return strstr(path, part) != NULL;
}

static void begin_at(int fd)
{
	const char *fault = getenv("TALLY_FAULT_SWITCH");
	char part[200], begun[2048];
	ssize_t length;
	int in = fault ? open(fault, O_RDONLY) : -1;

	if (in < 0)
		return;
	length = read(in, part, sizeof part - 1);
	close(in);
	part[length < 0 ? 0 : length] = 0;
	if (length > 0 && has_in_path(fd, part)) {
		stalled = 1;
		snprintf(begun, sizeof begun, "%s.begun", fault);
		close(open(begun, O_WRONLY | O_CREAT, 0600));
	}
}

static void wait_for_disk(int fd)
{
	if (!stalled || !has_in_path(fd, "/data"))
		return;
	while (access(getenv("TALLY_FAULT_SWITCH"), F_OK) == 0)
		usleep(5000);
	stalled = 0;
}

static int flush(long call, int fd)
{
	begin_at(fd);
	wait_for_disk(fd);
	return (int)syscall(call, fd);
}

int fsync(int fd)
{
	return flush(SYS_fsync, fd);
}

int fdatasync(int fd)
{
	return flush(SYS_fdatasync, fd);
}

ssize_t write(int fd, const void *bytes, size_t length)
{
	wait_for_disk(fd);
	return syscall(SYS_write, fd, bytes, length);
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t offset)
{
	wait_for_disk(fd);
	return syscall(SYS_pwrite64, fd, bytes, length, offset);
}
