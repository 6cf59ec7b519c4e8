/*
 * Preloaded where /proc is hidden. On macOS, ProcessHandle gets its facts from sysctl; on Linux, from /proc through these
 * functions. They are redirected to REAL_ROOT/proc, but not for the file API of java.nio, so it still finds nothing.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static const char *redirected(const char *path, char *buffer) {
    if (strncmp(path, "/proc", 5) != 0) {
        return path;
    }
    snprintf(buffer, PATH_MAX, "%s%s", REAL_ROOT, path);
    return buffer;
}

FILE *fopen64(const char *path, const char *mode) {
    char buffer[PATH_MAX];
    FILE *(*next)(const char *, const char *) = dlsym(RTLD_NEXT, "fopen64");
    return next(redirected(path, buffer), mode);
}

DIR *opendir(const char *path) {
    char buffer[PATH_MAX];
    DIR *(*next)(const char *) = dlsym(RTLD_NEXT, "opendir");
    return next(redirected(path, buffer));
}

/* ProcessHandle, which is in libjava, reads a command line with this. */
int open64(const char *path, int flags, ...) {
    char buffer[PATH_MAX];
    int (*next)(const char *, int, ...) = dlsym(RTLD_NEXT, "open64");
    Dl_info caller;
    if (strstr(path, "/cmdline") && dladdr(__builtin_return_address(0), &caller) && strstr(caller.dli_fname, "/libjava.so")) {
        path = redirected(path, buffer);
    }
    va_list rest;
    va_start(rest, flags);
    mode_t mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(rest, mode_t) : 0;
    va_end(rest);
    return next(path, flags, mode);
}
