/*
 * Preloaded into an agent by HostFaultSweepTest. It names each program that the JVM starts and each file that it creates, flushes or
 * renames, and makes one such operation slow or fail. The files in $HOST_FAULTS:
 *
 *   seen    gets a line for each operation, if it exists
 *   fault   "slow OPERATION" or "fail OPERATION"
 *   struck  is created when the fault strikes; it lasts for a while from then on
 *
 * Only system calls are used, because a program is started between fork and exec.
 */
#define _GNU_SOURCE
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* Longer than a probe may take. */
static const struct timespec SLOW = {2, 0};
static const double FAILS_SECONDS = 1.0;

static char home[4096];

__attribute__((constructor)) static void start(void) {
    const char *path = getenv("HOST_FAULTS");
    if (path != NULL && strcmp(program_invocation_short_name, "java") == 0) {
        snprintf(home, sizeof home, "%s", path);
    }
}

static int open_own(const char *name, int flags) {
    char path[sizeof home + 16];
    snprintf(path, sizeof path, "%s/%s", home, name);
    return (int) syscall(SYS_openat, AT_FDCWD, path, flags | O_CLOEXEC, 0600);
}

/* Appends the last part of a path, without what differs between runs. */
static void append_name(char *line, size_t size, const char *path) {
    const char *slash = strrchr(path, '/');
    const char *name = slash == NULL ? path : slash + 1;
    int temporary = name[0] == '.';
    const char *end = temporary ? strrchr(name, '.') : name + strlen(name);
    if (strncmp(name, "tamada-lease-", 13) == 0) {
        name = strchr(name, '.') == NULL ? "lease" : strchr(name, '.');
        end = name + strlen(name);
    }
    size_t length = strlen(line);
    line[length++] = ' ';
    for (const char *c = name + temporary; c < end && length < size - 2; c++) {
        if (!isdigit((unsigned char) *c)) {
            line[length++] = *c;
        }
    }
    line[length] = 0;
}

/* Returns whether the operation must fail. */
static int fails(const char *kind, const char *path, const char *argument) {
    char line[256], fault[sizeof line + 8];
    if (home[0] == 0) {
        return 0;
    }
    snprintf(line, sizeof line, "%s", kind);
    append_name(line, sizeof line / 2, path);
    if (argument != NULL) {
        append_name(line, sizeof line, argument);
    }
    strcat(line, "\n");

    int seen = open_own("seen", O_WRONLY | O_APPEND);
    syscall(SYS_write, seen, line, strlen(line));
    close(seen);

    int file = open_own("fault", O_RDONLY);
    long length = syscall(SYS_read, file, fault, sizeof fault - 1);
    close(file);
    if (length < 5 || (fault[length] = 0, strcmp(fault + 5, line)) != 0) {
        return 0;
    }
    int struck = open_own("struck", O_WRONLY | O_CREAT);
    struct stat since;
    struct timespec now;
    int known = fstat(struck, &since) == 0 && clock_gettime(CLOCK_REALTIME, &now) == 0;
    close(struck);
    if (!known || (double) (now.tv_sec - since.st_mtim.tv_sec) + (double) (now.tv_nsec - since.st_mtim.tv_nsec) / 1e9 > FAILS_SECONDS) {
        return 0;
    }
    if (fault[0] == 's') {
        nanosleep(&SLOW, NULL);
        return 0;
    }
    errno = strcmp(kind, "run") == 0 ? EAGAIN : ENOSPC;
    return 1;
}

int open64(const char *path, int flags, ...) {
    va_list rest;
    va_start(rest, flags);
    int mode = flags & O_CREAT ? va_arg(rest, int) : 0;
    va_end(rest);
    return flags & O_CREAT && fails("create", path, NULL) ? -1 : (int) syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}

int mkdir(const char *path, mode_t mode) {
    return fails("mkdir", path, NULL) ? -1 : (int) syscall(SYS_mkdirat, AT_FDCWD, path, mode);
}

int rename(const char *from, const char *to) {
    return fails("rename", to, NULL) ? -1 : (int) syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, 0);
}

/* Only the files that the agent has written: it flushes thousands more after a rewind. */
int fsync(int file) {
    char link[32], path[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, sizeof path - 1);
    path[length < 0 ? 0 : length] = 0;
    int written = (fcntl(file, F_GETFL) & O_ACCMODE) != O_RDONLY || strstr(path, "/pg_control") != NULL;
    return written && fails("flush", path, NULL) ? -1 : (int) syscall(SYS_fsync, file);
}

int execvp(const char *file, char *const arguments[]) {
    char *const *program = strstr(file, "/setsid") != NULL ? arguments + 1 : arguments;
    const char *option = program[1] != NULL && program[1][0] == '-' ? program[1] : NULL;
    return fails("run", program[0], option) ? -1 : execvpe(file, arguments, environ);
}
