/* Replaces loopback ports in bind() and connect(). A stored cluster has its ports in its member list, and another
   program may use them. With this library it runs on free ports, without root and without a change to its data.

   It is loaded with LD_PRELOAD. TALLY_TEST_PORTS has the pairs, such as "34297=41000 43799=41001". */

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static unsigned short replacement_of(unsigned short port)
{
    const char *pairs = getenv("TALLY_TEST_PORTS");
    unsigned short stored, replacement;
    int length;

    while (pairs && sscanf(pairs, "%hu=%hu%n", &stored, &replacement, &length) == 2) {
        if (stored == port)
            return replacement;
        pairs += length;
    }
    return port;
}

static int call_with_replacement(long call, int descriptor, const struct sockaddr *address, socklen_t length)
{
    struct sockaddr_in copy;

    if (!address || length < sizeof copy || address->sa_family != AF_INET)
        return syscall(call, descriptor, address, length);
    memcpy(&copy, address, sizeof copy);
    if (copy.sin_addr.s_addr == htonl(INADDR_LOOPBACK))
        copy.sin_port = htons(replacement_of(ntohs(copy.sin_port)));
    return syscall(call, descriptor, &copy, sizeof copy);
}

int bind(int descriptor, const struct sockaddr *address, socklen_t length)
{
    return call_with_replacement(SYS_bind, descriptor, address, length);
}

int connect(int descriptor, const struct sockaddr *address, socklen_t length)
{
    return call_with_replacement(SYS_connect, descriptor, address, length);
}
