/* `slow_flush MICROSECONDS COMMAND...` runs the command, and makes each of its fsync and fdatasync calls take that long.
 *
 * A seccomp filter hands the calls to a child process, because etcd makes them without libc, where LD_PRELOAD cannot
 * reach. The child answers with success and flushes nothing, so the time does not depend on this machine's disk. The
 * command keeps this process's id. Needs Linux 5.0. */
#define _GNU_SOURCE
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static int listener;
static useconds_t delay;

static void *answer(void *response)
{
	usleep(delay);
	/* This fails if the caller was killed meanwhile. */
	ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, response);
	free(response);
	return NULL;
}

/* Each call gets a thread, so that flushes of different files do not wait for each other. */
static int serve(void)
{
	for (;;) {
		struct seccomp_notif call = {0};
		struct seccomp_notif_resp *response;
		pthread_t thread;

		if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) {
			if (errno == EINTR || errno == ENOENT)
				continue;
			return 1;
		}
		response = calloc(1, sizeof *response);
		if (!response)
			return 1;
		response->id = call.id;
		if (pthread_create(&thread, NULL, answer, response) != 0)
			return 1;
		pthread_detach(thread);
	}
}

int main(int count, char **arguments)
{
	struct sock_filter rules[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
	};
	struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
	pid_t child;

	if (count < 3)
		return 64;
	delay = strtoul(arguments[1], NULL, 10);
	prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
	listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter);
	child = listener < 0 ? -1 : fork();
	if (child == 0) {
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		return serve();
	}
	if (child > 0)
		execvp(arguments[2], arguments + 2);
	perror("slow_flush");
	return 1;
}
