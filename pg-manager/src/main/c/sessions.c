// Lowers the CPU priority of busy backends on an overloaded host.
//
// The scheduler gives the agent no more time than one busy backend, which is too little to renew a
// short lease. An unprivileged process cannot raise its own priority, and lowering that of the
// whole server would let any other program take the CPU.
//
// The agent cannot do this itself, because it is starved of CPU by then. See sched(7).
#define _GNU_SOURCE
#include "sessions.h"

#include "servers.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

// With this many runnable sessions for each CPU, the agent gets at most an eighth of one.
#define OVERLOAD 8
// This nice value gives about a tenth of the usual share of the CPU.
#define NICE 10
#define NICE_TEXT "10"
// The kernel accepts one unprivileged change of an autogroup in this time.
#define AUTOGROUP_PAUSE_MICROSECONDS 101000
#define AUTOGROUP_ATTEMPTS 10
#define SESSIONS_MAX 8192

static int sessions[SESSIONS_MAX];

static int limit(void) {
    cpu_set_t cpus;
    return OVERLOAD * (sched_getaffinity(0, sizeof cpus, &cpus) == 0 ? CPU_COUNT(&cpus) : CPU_SETSIZE);
}

bool host_is_overloaded(void) {
    char text[128];
    int runnable;
    read_text("/proc/loadavg", text, sizeof text);
    return sscanf(text, "%*s %*s %*s %d", &runnable) == 1 && runnable >= limit();
}

// The title of a session always has the address of its client: `[local]`, or one with a port in parentheses.
static bool is_runnable_session(int pid) {
    char text[512];
    read_entry(pid, "stat", text, sizeof text);
    const char *name_end = strrchr(text, ')');
    if (!name_end || name_end[1] != ' ' || name_end[2] != 'R') {
        return false;
    }
    read_entry(pid, "cmdline", text, sizeof text);
    bool client = strstr(text, "[local]") || strstr(text, ") ");
    return strncmp(text, "postgres: ", strlen("postgres: ")) == 0 &&
            (strstr(text, "parallel worker") || (client && !strstr(text, ": walsender ") && !strstr(text, ": wal sender ")));
}

// Returns the PID of the backend through which the agent monitors the server; 0 if it has recorded none.
static int agents_backend(const char *state_file) {
    char path[PATH_MAX], text[16] = "";
    struct stat status;
    snprintf(path, sizeof path, "%s.backend", state_file);
    int file = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (file < 0) {
        return 0;
    }
    bool valid = fstat(file, &status) == 0 && status.st_uid == geteuid() && read(file, text, sizeof text - 1) > 0;
    close(file);
    return valid ? atoi(text) : 0;
}

static int find_runnable_sessions(int postmaster, int except) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/task/%d/children", postmaster, postmaster);
    FILE *children = fopen(path, "re");
    int count = 0;
    for (int pid; children && count < SESSIONS_MAX && fscanf(children, "%d", &pid) == 1;) {
        if (pid != except && is_runnable_session(pid)) {
            sessions[count++] = pid;
        }
    }
    if (children) {
        fclose(children);
    }
    return count;
}

// Lowers the priority of a process's autogroup. Each PostgreSQL process calls setsid(). Outside a
// cgroup with a CPU controller, the kernel may then give it an autogroup of its own, and a nice
// value has an effect only within that group. Returns false if no change is possible or needed.
static bool lower_group(int pid) {
    char text[64];
    if (read_entry(pid, "autogroup", text, sizeof text) == 0 || !strstr(text, " nice 0")) {
        return false;
    }
    snprintf(text, sizeof text, "/proc/%d/autogroup", pid);
    int file = open(text, O_WRONLY | O_CLOEXEC);
    bool possible = file >= 0 && (write(file, NICE_TEXT, strlen(NICE_TEXT)) > 0 || errno == EAGAIN);
    if (file >= 0) {
        close(file);
    }
    return possible;
}

int lower_busy_sessions(int postmaster, const char *state_file, bool *unfinished) {
    int count = find_runnable_sessions(postmaster, agents_backend(state_file)), lowered = 0, attempts = 0;
    if (count < limit()) {
        count = 0;
    }
    for (int i = 0; i < count; i++) {
        id_t pid = (id_t)sessions[i];
        lowered += getpriority(PRIO_PROCESS, pid) < NICE && setpriority(PRIO_PROCESS, pid, NICE) == 0;
    }
    char enabled[4];
    read_text("/proc/sys/kernel/sched_autogroup_enabled", enabled, sizeof enabled);
    for (int i = 0; enabled[0] == '1' && i < count && attempts < AUTOGROUP_ATTEMPTS; i++) {
        if (lower_group(sessions[i])) {
            attempts++;
            usleep(AUTOGROUP_PAUSE_MICROSECONDS);
        }
    }
    *unfinished = attempts == AUTOGROUP_ATTEMPTS;
    return lowered;
}
