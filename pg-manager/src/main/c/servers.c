// A process belongs to the server if it runs the server executable and its working directory is the data directory. Both are
// checked after a pidfd is opened, so PID reuse is harmless. PostgreSQL backends have their own process groups, so each is found
// individually. This includes backends that outlive a killed postmaster and could still acknowledge a commit.
// No memory is allocated.
#include "servers.h"

#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static char data_directory[PATH_MAX];
static char program_name[NAME_MAX + 1];

void servers_of(const char *directory, const char *program) {
    snprintf(data_directory, sizeof data_directory, "%s", directory);
    snprintf(program_name, sizeof program_name, "%s", program);
}

int open_process(int pid) {
    return (int)syscall(SYS_pidfd_open, pid, 0);
}

// Behind a wrapper script, as on NixOS, the executable is named `.NAME-wrapped`.
// kept: the number of bytes of the name to compare
static bool is_called(const char *name, const char *program, size_t kept) {
    char wrapped[NAME_MAX + sizeof ".-wrapped"];
    snprintf(wrapped, sizeof wrapped, ".%s-wrapped", program);
    return strncmp(name, program, kept) == 0 || strncmp(name, wrapped, kept) == 0;
}

// Checks the name that the process was started with, which may be a link. The kernel keeps the first 15 bytes.
static bool was_started_as_program(int pid) {
    char path[64], name[16] = "";
    snprintf(path, sizeof path, "/proc/%d/comm", pid);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return false;
    }
    ssize_t length = read(file, name, sizeof name);
    close(file);
    if (length <= 1) {
        return false;
    }
    name[length - 1] = 0; // replaces the newline
    return is_called(name, program_name, sizeof name - 1);
}

// The configured name may be a script that runs the real PostgreSQL executable.
static bool runs_program(int pid) {
    char link[64], target[PATH_MAX];
    snprintf(link, sizeof link, "/proc/%d/exe", pid);
    ssize_t length = readlink(link, target, sizeof target - 1);
    if (length < 0) {
        return false; // a zombie, a kernel thread, or another user's
    }
    target[length] = 0;
    char *slash = strrchr(target, '/');
    char *name = slash ? slash + 1 : target;
    char *deleted = strstr(name, " (deleted)");
    if (deleted) {
        *deleted = 0; // still running after a package upgrade
    }
    return is_called(name, program_name, sizeof target) || is_called(name, "postgres", sizeof target) ||
            is_called(name, "postmaster", sizeof target) || was_started_as_program(pid);
}

static bool works_in(int pid, const struct stat *directory) {
    char link[64];
    struct stat own;
    snprintf(link, sizeof link, "/proc/%d/cwd", pid);
    return stat(link, &own) == 0 && own.st_dev == directory->st_dev && own.st_ino == directory->st_ino;
}

// Signals the process if it belongs to the server, and returns whether it does.
static bool signal_if_server(int pid, const struct stat *directory, int signal) {
    int process = open_process(pid);
    bool hit = runs_program(pid) && works_in(pid, directory);
    if (hit && signal != 0) {
        if (process >= 0) {
            syscall(SYS_pidfd_send_signal, process, signal, NULL, 0);
        } else {
            kill(pid, signal); // Linux before 5.3; the PID was verified just above
        }
    }
    if (process >= 0) {
        close(process);
    }
    return hit;
}

// An entry of a directory, as the kernel writes it, see getdents64(2).
struct entry {
    unsigned long long inode;
    long long offset;
    unsigned short length;
    unsigned char type;
    char name[];
};

int signal_servers(int signal) {
    static char entries[16384] __attribute__((aligned(8)));
    struct stat directory;
    if (stat(data_directory, &directory) != 0) {
        return 0;
    }
    int proc = open("/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (proc < 0) {
        return 0;
    }
    int count = 0;
    long size;
    while ((size = syscall(SYS_getdents64, proc, entries, sizeof entries)) > 0) {
        for (long at = 0; at < size; at += ((struct entry *)(entries + at))->length) {
            int pid = atoi(((struct entry *)(entries + at))->name);
            count += pid > 0 && signal_if_server(pid, &directory, signal);
        }
    }
    close(proc);
    return count;
}
