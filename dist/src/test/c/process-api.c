/*
 * Preloaded where /proc is hidden. On macOS, ProcessHandle gets its facts from sysctl; on Linux, from /proc through these two
 * functions. They are redirected to REAL_ROOT/proc. The file API of java.nio uses neither, so it still finds nothing.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <limits.h>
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
