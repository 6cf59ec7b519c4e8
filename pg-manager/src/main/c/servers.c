// A server is a postmaster, identified by its PID and start time, with its children. These include
// the orphans of a killed postmaster, which could still acknowledge a commit, and are identified by
// their working directory. ServerIdentity.java has the same definition.
//
// The server that the guard is tracking is called the held server. The path of the data directory
// is resolved only while no postmaster is held: it may lead elsewhere later, and its disk may hang.
// No memory is allocated.
#include "servers.h"

#include <errno.h>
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

// The kernel keeps this many bytes of the name that a process was started with.
#define NAME_KEPT 15
// PF_FORKNOEXEC in the kernel's sched.h.
#define FORKED 0x40u

struct process {
    int pid;
    int parent;
    unsigned long long start; // distinguishes it from a later process with the same PID
    bool forked;              // it still runs the program of the process that forked it
    char name[NAME_KEPT + 1];
};

struct directory {
    unsigned long long device;
    unsigned long long inode;
};

struct server {
    int pid; // of the postmaster; 0 for no server
    unsigned long long start;
    struct directory directory;
    bool detached; // the path stopped leading to it while it was running
};

static char record_path[PATH_MAX];
static char data_directory[PATH_MAX];
static char program_name[NAME_MAX + 1];
static struct server held;
// The server that the agent has last recorded. The held server stays held if that file is lost.
static struct server recorded;
// Whether the held server was running when it was last due to be stopped.
static bool was_fenced;
// Whether the held server has no process left, so that no more orphans can appear.
static bool has_ended = true;
// The directory to which the data directory's path led at the start of the current search.
static struct directory at_path;

void servers_of(const char *state_file, const char *directory, const char *program) {
    snprintf(record_path, sizeof record_path, "%s.server", state_file);
    snprintf(data_directory, sizeof data_directory, "%s", directory);
    snprintf(program_name, sizeof program_name, "%s", program);
}

// ---- one process ----------------------------------------------------------------------------------------------------------

size_t read_text(const char *path, char *text, size_t size) {
    int file = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t length = file < 0 ? 0 : read(file, text, size - 1);
    if (file >= 0) {
        close(file);
    }
    length = length < 0 ? 0 : length;
    text[length] = 0;
    return (size_t)length;
}

size_t read_entry(int pid, const char *name, char *text, size_t size) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/%s", pid, name);
    return read_text(path, text, size);
}

// Returns false unless the process is alive. See proc(5); the name is in parentheses and may hold any character.
static bool read_process(int pid, struct process *process) {
    char text[1024], state;
    unsigned flags;
    read_entry(pid, "stat", text, sizeof text);
    char *begin = strchr(text, '('), *end = strrchr(text, ')');
    if (!begin || !end ||
            sscanf(end + 1, " %c %d %*s %*s %*s %*s %u %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %llu", &state,
                    &process->parent, &flags, &process->start) != 4) {
        return false;
    }
    snprintf(process->name, sizeof process->name, "%.*s", (int)(end - begin - 1), begin + 1);
    process->pid = pid;
    process->forked = flags & FORKED;
    return state != 'Z' && state != 'X';
}

static bool is_alive(int pid, unsigned long long start) {
    struct process process;
    return pid > 0 && read_process(pid, &process) && process.start == start;
}

int held_postmaster(void) {
    return is_alive(held.pid, held.start) ? held.pid : 0;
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

// The configured name may be a script that runs the real PostgreSQL executable.
static bool is_server_name(const char *name, size_t kept) {
    return is_called(name, program_name, kept) || is_called(name, "postgres", kept) || is_called(name, "postmaster", kept);
}

// The process is verified after its pidfd is opened, so PID reuse is harmless.
static void send_signal(int pid, unsigned long long start, int signal) {
    int process = open_process(pid);
    if (signal != 0 && is_alive(pid, start)) {
        if (process >= 0) {
            syscall(SYS_pidfd_send_signal, process, signal, NULL, 0);
        } else {
            kill(pid, signal); // Linux before 5.3
        }
    }
    if (process >= 0) {
        close(process);
    }
}

// The process may have been started through a link, and its executable may have been renamed or deleted since.
static bool runs_program(const struct process *process) {
    char link[64], target[PATH_MAX];
    snprintf(link, sizeof link, "/proc/%d/exe", process->pid);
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
    return is_server_name(name, sizeof target) || is_server_name(process->name, NAME_KEPT);
}

static bool has_server_parent(const struct process *process) {
    struct process parent;
    return read_process(process->parent, &parent) && runs_program(&parent);
}

// Whether the command line contains `-D PATH`.
static bool was_started_on_path(int pid) {
    static char text[2 * PATH_MAX];
    size_t length = read_entry(pid, "cmdline", text, sizeof text);
    for (size_t at = 0; at + sizeof "-D" < length; at += strlen(text + at) + 1) {
        if (strcmp(text + at, "-D") == 0) {
            return strcmp(text + at + sizeof "-D", data_directory) == 0;
        }
    }
    return false;
}

static bool identify(const char *path, struct directory *directory) {
    struct stat file;
    if (stat(path, &file) != 0) {
        return false;
    }
    *directory = (struct directory){file.st_dev, file.st_ino};
    return true;
}

static bool identify_directory_of(int pid, struct directory *directory) {
    char link[64];
    snprintf(link, sizeof link, "/proc/%d/cwd", pid);
    return identify(link, directory);
}

static bool is_same(struct directory a, struct directory b) {
    return a.device == b.device && a.inode == b.inode;
}

// ---- the members of a server ----------------------------------------------------------------------------------------------

static bool is_child(const struct process *process) {
    return process->parent == held.pid;
}

// Whether the process is an orphan of the held server. Another server may get a directory with the
// same device and inode numbers, so processes with a live postmaster are never included. Killing
// another server's orphans does no harm, so any orphan on a failed file system is included.
static bool is_orphan(const struct process *process) {
    struct directory own;
    if (!process->forked || !runs_program(process) || has_server_parent(process)) {
        return false;
    }
    return identify_directory_of(process->pid, &own) ? is_same(own, held.directory) : errno != ENOENT && errno != EACCES;
}

// Whether a server process works in the data directory. If the path has been redirected, a server
// there belongs to another cluster, unless it was started with this path.
static bool works_at_path(const struct process *process) {
    struct directory own;
    return runs_program(process) && identify_directory_of(process->pid, &own) && is_same(own, at_path) &&
            (!held.detached || was_started_on_path(process->pid));
}

static bool is_postmaster_at_path(const struct process *process) {
    return !process->forked && works_at_path(process) && !has_server_parent(process);
}

// An entry of a directory, as the kernel writes it, see getdents64(2).
struct entry {
    unsigned long long inode;
    long long offset;
    unsigned short length;
    unsigned char type;
    char name[];
};

// Signals the matching processes and returns their number.
// last: receives one of them, unless it is NULL
static int signal_matching(bool (*matches)(const struct process *), int signal, struct process *last) {
    static char entries[16384] __attribute__((aligned(8)));
    int proc = open("/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (proc < 0) {
        return 0;
    }
    int count = 0;
    long size;
    while ((size = syscall(SYS_getdents64, proc, entries, sizeof entries)) > 0) {
        for (long at = 0; at < size; at += ((struct entry *)(entries + at))->length) {
            struct process process;
            int pid = atoi(((struct entry *)(entries + at))->name);
            if (pid > 0 && read_process(pid, &process) && matches(&process)) {
                send_signal(pid, process.start, signal);
                count++;
                if (last) {
                    *last = process;
                }
            }
        }
    }
    close(proc);
    return count;
}

// ---- the agent's record; see ServerRecord.java ----------------------------------------------------------------------------

// Opens and reads the record. Returns -1 if there is none, or if another user could have written it.
static int open_record(int mode, struct server *server) {
    char text[256] = "";
    struct stat status;
    int file = open(record_path, mode | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (file < 0) {
        return -1;
    }
    if (fstat(file, &status) != 0 || status.st_uid != geteuid() || read(file, text, sizeof text - 1) <= 0 ||
            sscanf(text, "server 1 %d %llu %llu %llu", &server->pid, &server->start, &server->directory.device,
                    &server->directory.inode) != 4) {
        close(file);
        return -1;
    }
    server->detached = strstr(text, "\ndetached\n");
    return file;
}

static bool is_same_server(const struct server *a, const struct server *b) {
    return a->pid == b->pid && a->start == b->start;
}

static void hold(struct server server) {
    was_fenced = was_fenced && is_same_server(&server, &held);
    has_ended = false;
    held = server;
}

void hold_recorded(void) {
    struct server server;
    int file = open_record(O_RDONLY, &server);
    if (file < 0) {
        return;
    }
    close(file);
    bool changed = !is_same_server(&server, &recorded) || !is_same(server.directory, recorded.directory) ||
            server.detached != recorded.detached;
    if (changed && (is_alive(server.pid, server.start) || !is_alive(held.pid, held.start))) {
        hold(server);
    }
    recorded = server;
}

// Whether the files in the data directory may have been replaced since the record was written. The agent checks this exactly.
static bool has_newer_files(int record) {
    char path[PATH_MAX + sizeof "/PG_VERSION"];
    struct stat version, written;
    snprintf(path, sizeof path, "%s/PG_VERSION", data_directory);
    if (stat(path, &version) != 0 || fstat(record, &written) != 0) {
        return false;
    }
    return version.st_ctim.tv_sec != written.st_mtim.tv_sec ? version.st_ctim.tv_sec > written.st_mtim.tv_sec
                                                            : version.st_ctim.tv_nsec > written.st_mtim.tv_nsec;
}

// Records for the agent that the directory changed before the server stopped, so that the agent
// starts no server there.
static void record_stop(void) {
    struct server server;
    int file = open_record(O_RDWR | O_APPEND, &server);
    if (file < 0) {
        return;
    }
    if (is_same_server(&server, &held) && !server.detached && (held.detached || has_newer_files(file)) &&
            write(file, "detached\n", 9) < 0) {
        errno = 0;
    }
    close(file);
}

// ---- the interface --------------------------------------------------------------------------------------------------------

// Resolves the path of the data directory, and returns whether it exists.
static bool follow_path(void) {
    bool found = identify(data_directory, &at_path);
    held.detached = (was_fenced || held.detached) && !(found && is_same(at_path, held.directory));
    if (was_fenced) {
        record_stop();
    }
    was_fenced = false;
    return found;
}

static bool adopt(void) {
    struct process postmaster;
    if (signal_matching(is_postmaster_at_path, 0, &postmaster) == 0) {
        return false;
    }
    hold((struct server){postmaster.pid, postmaster.start, at_path, false});
    return true;
}

// Signals the held server without any access to its path.
static int signal_held(int signal) {
    int count = 0;
    if (is_alive(held.pid, held.start)) {
        // A suspended postmaster cannot fork, and its children keep their parent until they have been found.
        send_signal(held.pid, held.start, signal == SIGKILL ? SIGSTOP : signal);
        count = 1 + signal_matching(is_child, signal, NULL);
        send_signal(held.pid, held.start, signal == SIGKILL ? SIGKILL : 0);
    }
    if (!has_ended) {
        count += signal_matching(is_orphan, signal, NULL);
    }
    has_ended = count == 0;
    return count;
}

void hold_unrecorded(void) {
    if (!is_alive(held.pid, held.start) && signal_held(0) == 0 && follow_path()) {
        adopt();
    }
}

int signal_servers(int signal) {
    int count = signal_held(signal);
    int others = count == 0 && follow_path() ? signal_matching(works_at_path, 0, NULL) : 0;
    if (others > 0) {
        count = adopt() ? signal_held(signal) : 0;
        signal_matching(works_at_path, signal, NULL);
    }
    was_fenced = count > 0;
    return count + others;
}
