// The scheduler gives the agent no more time than one busy session, which is too little to renew a short lease. An unprivileged
// process cannot raise its own priority, and lowering that of the whole server would hand the host to any other program.
//
// The agent cannot do this itself, because it is starved by then. See sched(7).
#define _GNU_SOURCE
#include "sessions.h"

#include "servers.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

// With this many runnable sessions for each CPU, the agent gets at most an eighth of one.
#define OVERLOAD 8
// About a tenth of the usual share.
#define NICE 10
#define NICE_TEXT "10"
// The kernel accepts one unprivileged change of an autogroup in this time.
#define AUTOGROUP_PAUSE_MICROSECONDS 101000
// Meanwhile the sessions are suspended for this part of that time. On an overloaded host they wait longer for a CPU anyway.
#define SUSPENSION_MICROSECONDS 40000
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

// The title of a session has the address of its client: `[local]`, or one with a port in parentheses.
static bool is_session(int pid, char state) {
    char text[512];
    read_entry(pid, "stat", text, sizeof text);
    const char *name_end = strrchr(text, ')');
    if (!name_end || name_end[1] != ' ' || name_end[2] != state) {
        return false;
    }
    read_entry(pid, "cmdline", text, sizeof text);
    bool client = strstr(text, "[local]") || strstr(text, ") ");
    return strncmp(text, "postgres: ", strlen("postgres: ")) == 0 &&
            (strstr(text, "parallel worker") || (client && !strstr(text, ": walsender ") && !strstr(text, ": wal sender ")));
}

// The state is a letter of proc_pid_stat(5).
static int find_sessions(int postmaster, char state) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/task/%d/children", postmaster, postmaster);
    FILE *children = fopen(path, "re");
    int count = 0;
    for (int pid; children && count < SESSIONS_MAX && fscanf(children, "%d", &pid) == 1;) {
        if (is_session(pid, state)) {
            sessions[count++] = pid;
        }
    }
    if (children) {
        fclose(children);
    }
    return count;
}

static void signal_sessions(int first, int count, int signal) {
    for (int i = first; i < count; i++) {
        kill(sessions[i], signal);
    }
}

void resume_sessions(int postmaster) {
    signal_sessions(0, find_sessions(postmaster, 'T'), SIGCONT);
}

// Gives the agent time while sessions wait for their turn to be lowered. Only SIGKILL can leave them suspended.
static void wait_for_next_group(int first, int count) {
    sigset_t all, before;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    signal_sessions(first, count, SIGSTOP);
    usleep(SUSPENSION_MICROSECONDS);
    signal_sessions(first, count, SIGCONT);
    sigprocmask(SIG_SETMASK, &before, NULL);
    usleep(AUTOGROUP_PAUSE_MICROSECONDS - SUSPENSION_MICROSECONDS);
}

// Each PostgreSQL process has a session of its own. Outside a cgroup with a CPU controller the kernel may make that a group, and a
// nice value counts only within its group. Returns false if nothing can or must be changed.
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

int lower_busy_sessions(int postmaster, bool *unfinished) {
    int count = find_sessions(postmaster, 'R'), lowered = 0, attempts = 0;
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
            wait_for_next_group(i + 1, count);
        }
    }
    *unfinished = attempts == AUTOGROUP_ATTEMPTS;
    return lowered;
}
