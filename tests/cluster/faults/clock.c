/* Shifts a process's time of day while it runs, and leaves its timers alone. Loaded with LD_PRELOAD;
 * TALLY_FAULT_SWITCH names a file with the seconds to add. Without the file the clock is right. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long shift(void)
{
	const char *path = getenv("TALLY_FAULT_SWITCH");
	char text[32] = "";
	int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	ssize_t length;

	if (file < 0)
		return 0;
	length = read(file, text, sizeof text - 1);
	close(file);
	return length > 0 ? atol(text) : 0;
}

int clock_gettime(clockid_t clock, struct timespec *time)
{
	int result = (int)syscall(SYS_clock_gettime, clock, time);

	if (result == 0 && clock == CLOCK_REALTIME)
		time->tv_sec += shift();
	return result;
}
