/* A machine with a watchdog, for tests: runs a command below a stand-in for the kernel's device.
 *
 *     watched-machine DEVICE COMMAND [ARGUMENT...]
 *
 * DEVICE is made as a pipe. What the command and its descendants ask of a watchdog by ioctl(2) is
 * answered as the kernel's own driver would (linux/watchdog.h), by way of seccomp(2): the calls are
 * the real ones. Like that driver it counts from the first word, anew with everything written to
 * it, and stops only if the last thing written before it was closed was a V. When its time is over
 * the machine loses its power: every process that the command has left is killed at once.
 *
 * With WATCHDOG_SHORTEST in the environment it refuses shorter timeouts, as iTCO_wdt does. With
 * WATCHDOG_ANY_CLOSE it lacks WDIOF_MAGICCLOSE, so that every close stops it.
 *
 * What happens is told on standard output, in lines that begin with "watchdog:".
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <linux/watchdog.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static pid_t command;
static int timeout = 60;
static int armed;
static int last_word;
static double fires_at;

static void die(const char *what) {
    fprintf(stderr, "watched-machine: %s: %s\n", what, strerror(errno));
    exit(2);
}

static double now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double) time.tv_sec + (double) time.tv_nsec / 1e9;
}

static void count_anew(void) {
    armed = 1;
    fires_at = now() + timeout;
}

/* Lets a process ask its supervisor when it calls ioctl for a watchdog, and returns where it asks. */
static int filter_calls(void) {
    struct sock_filter program[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, __NR_ioctl, 0, 4),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[1])),
        BPF_STMT(BPF_ALU | BPF_AND | BPF_K, _IOC_TYPEMASK << _IOC_TYPESHIFT),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, WATCHDOG_IOCTL_BASE << _IOC_TYPESHIFT, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog filter = {sizeof program / sizeof *program, program};
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) {
        return -1;
    }
    return (int) syscall(
        SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter);
}

/* Starts the command and returns where the questions of it and its descendants arrive. */
static int start(char **arguments) {
    int said[2], heard[2], theirs;
    char go = 0;
    if (pipe2(said, O_CLOEXEC) != 0 || pipe2(heard, O_CLOEXEC) != 0) {
        die("pipe");
    }
    command = fork();
    if (command == 0) {
        theirs = filter_calls();
        if (write(said[1], &theirs, sizeof theirs) == sizeof theirs && read(heard[0], &go, 1) == 1) {
            execvp(arguments[0], arguments);
        }
        die(arguments[0]);
    }
    if (command < 0 || read(said[0], &theirs, sizeof theirs) != sizeof theirs || theirs < 0) {
        die("seccomp");
    }
    int process = (int) syscall(SYS_pidfd_open, command, 0);
    int questions = (int) syscall(SYS_pidfd_getfd, process, theirs, 0);
    if (questions < 0 || write(heard[1], &go, 1) != 1) {
        die("pidfd_getfd");
    }
    return questions;
}

/* Copies between us and who asks. */
static int copy(pid_t process, __u64 address, void *data, size_t size, int to_process) {
    struct iovec ours = {data, size}, theirs = {(void *) (uintptr_t) address, size};
    ssize_t copied = to_process ? process_vm_writev(process, &ours, 1, &theirs, 1, 0)
                                : process_vm_readv(process, &ours, 1, &theirs, 1, 0);
    return copied == (ssize_t) size ? 0 : -EFAULT;
}

static int answer(pid_t process, unsigned request, __u64 argument) {
    struct watchdog_info info = {
        .options = WDIOF_SETTIMEOUT | WDIOF_KEEPALIVEPING | WDIOF_MAGICCLOSE, .identity = "for tests"};
    const char *shortest = getenv("WATCHDOG_SHORTEST");
    int result, wanted;
    if (getenv("WATCHDOG_ANY_CLOSE")) {
        info.options &= ~WDIOF_MAGICCLOSE;
    }
    switch (request) {
    case WDIOC_GETSUPPORT:
        return copy(process, argument, &info, sizeof info, 1);
    case WDIOC_SETTIMEOUT:
        result = copy(process, argument, &wanted, sizeof wanted, 0);
        if (result != 0 || (shortest && wanted < atoi(shortest))) {
            return -EINVAL;
        }
        timeout = wanted;
        printf("watchdog: %d s\n", timeout);
        count_anew();
        return copy(process, argument, &timeout, sizeof timeout, 1);
    case WDIOC_GETTIMEOUT:
        return copy(process, argument, &timeout, sizeof timeout, 1);
    case WDIOC_KEEPALIVE:
        count_anew();
        return 0;
    default:
        return -ENOTTY;
    }
}

static void answer_question(int questions) {
    struct seccomp_notif question = {0};
    struct seccomp_notif_resp response = {0};
    if (ioctl(questions, SECCOMP_IOCTL_NOTIF_RECV, &question) != 0) {
        return;
    }
    response.id = question.id;
    response.error =
        answer((pid_t) question.pid, (unsigned) question.data.args[1], question.data.args[2]);
    ioctl(questions, SECCOMP_IOCTL_NOTIF_SEND, &response);
}

/* What is written to the device. */
static void hear(int device) {
    char words[64];
    ssize_t count = read(device, words, sizeof words);
    if (count > 0) {
        last_word = words[count - 1];
        count_anew();
    } else if (count == 0 && armed && (last_word == 'V' || getenv("WATCHDOG_ANY_CLOSE"))) {
        puts("watchdog: stopped");
        armed = 0;
    } else if (count == 0 && armed && last_word != 0) {
        /* The driver takes any other close for a keepalive. */
        last_word = 0;
        count_anew();
    }
}

/* Children whose parent is killed become ours, until there are none. */
static void lose_power(void) {
    puts("watchdog: reset");
    for (;;) {
        char file[64];
        int child;
        snprintf(file, sizeof file, "/proc/self/task/%d/children", getpid());
        FILE *children = fopen(file, "re");
        while (children != NULL && fscanf(children, "%d", &child) == 1) {
            kill(child, SIGKILL);
        }
        if (children != NULL) {
            fclose(children);
        }
        if (wait(NULL) < 0 && errno == ECHILD) {
            exit(137);
        }
    }
}

static void pass_on(int signal) {
    kill(command, signal);
}

int main(int count, char **arguments) {
    if (count < 3) {
        fprintf(stderr, "usage: watched-machine DEVICE COMMAND [ARGUMENT...]\n");
        return 2;
    }
    setvbuf(stdout, NULL, _IOLBF, 0);
    if (mkfifo(arguments[1], 0600) != 0 && errno != EEXIST) {
        die(arguments[1]);
    }
    int device = open(arguments[1], O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (device < 0 || prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0) {
        die(arguments[1]);
    }
    struct pollfd sources[] = {{start(arguments + 2), POLLIN, 0}, {device, POLLIN, 0}};
    signal(SIGTERM, pass_on);
    signal(SIGHUP, pass_on);
    int status = 0, ended = 0;
    while (!ended || armed) {
        poll(sources, 2, 20);
        if (sources[0].revents & POLLIN) {
            answer_question(sources[0].fd);
        }
        hear(device);
        if (armed && now() > fires_at) {
            lose_power();
        }
        for (pid_t child; (child = waitpid(-1, &status, WNOHANG)) > 0;) {
            ended |= child == command;
        }
    }
    return 0;
}
