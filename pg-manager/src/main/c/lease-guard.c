// lease-guard: stops PostgreSQL before the leader lease expires if the agent fails to, which prevents split-brain.
//
// The agent starts it and publishes in a file until when the server may accept writes. The guard outlives the agent; a guard that a
// later agent starts replaces it. All times are readings of CLOCK_BOOTTIME in nanoseconds.
//
// A second file says when the watchdog device fires. The guard also stops the server before that, and then disarms the device.
#include "servers.h"
#include "sessions.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define MILLISECOND INT64_C(1000000)
#define SECOND (1000 * MILLISECOND)

// How often the file is read when no deadline is near. Arming and a shortened lease are noticed within this time.
#define POLL_INTERVAL (250 * MILLISECOND)
// How often to check whether the signalled processes have exited.
#define EXIT_POLL_INTERVAL (5 * MILLISECOND)
// How often to check whether the agent has restarted the fenced server.
#define RESTART_POLL_INTERVAL (50 * MILLISECOND)
// How often to check whether the sessions overload the host.
#define SESSION_POLL_INTERVAL (250 * MILLISECOND)
// How long the agent may still disarm the watchdog itself, after the deadline for SIGKILL.
#define AGENT_GRACE (100 * MILLISECOND)

// The file holds two fixed-width records, written alternately, so a torn write leaves the previous record readable.
#define RECORD_WIDTH 128
#define SUMMED_WIDTH 99
#define RECORD_FORMAT "lease-guard 1 %20" SCNu64 " %20" SCNd64 " %c %20" SCNd64 " %20" SCNd64 " %8" SCNx32

struct record {
    uint64_t sequence;  // the record with the higher number is current
    int64_t generation; // identifies the current guard; older guards exit
    bool armed;
    int64_t ask_at;     // when to request an immediate shutdown
    int64_t kill_at;    // when to kill the remaining processes
};

static const char *record_path;
static int record_file = -1;
static int agent = -1;
static int timer = -1;
static bool logs_to_journal;
static struct record lease;
// Armed while the timer of the watchdog device runs.
static struct record watchdog;
static char device_path[PATH_MAX];
// The deadline of the last watchdog timer that this guard has tried to disarm.
static int64_t disarmed_for;

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_BOOTTIME, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

// Writes a line in the agent's log format. Drops it if the write could block.
static void __attribute__((format(printf, 2, 3))) log_line(const char *level, const char *format, ...) {
    char line[512];
    struct timespec wall;
    struct tm local;
    clock_gettime(CLOCK_REALTIME, &wall);
    localtime_r(&wall.tv_sec, &local);
    size_t length = strftime(line, sizeof line, logs_to_journal ? "<4>%F %T" : "%F %T", &local);
    length += (size_t)snprintf(line + length, sizeof line - length, ",%03ld %s: lease guard: ",
            wall.tv_nsec / (long)MILLISECOND, level);
    va_list arguments;
    va_start(arguments, format);
    length += (size_t)vsnprintf(line + length, sizeof line - length - 1, format, arguments);
    va_end(arguments);
    if (length > sizeof line - 2) {
        length = sizeof line - 2;
    }
    line[length++] = '\n';
    struct pollfd out = {.fd = STDERR_FILENO, .events = POLLOUT};
    if (poll(&out, 1, 0) == 1 && (out.revents & POLLOUT) && write(STDERR_FILENO, line, length) < 0) {
        errno = 0;
    }
}

// ---- the state file -------------------------------------------------------------------------------------------------------

// FNV-1a
static uint32_t checksum(const char *text, size_t length) {
    uint32_t sum = 2166136261u;
    for (size_t i = 0; i < length; i++) {
        sum = (sum ^ (unsigned char)text[i]) * 16777619u;
    }
    return sum;
}

static bool parse(char *text, struct record *record) {
    char state;
    uint32_t sum;
    if (sscanf(text, RECORD_FORMAT, &record->sequence, &record->generation, &state, &record->ask_at, &record->kill_at,
            &sum) != 6) {
        return false;
    }
    record->armed = state == 'A';
    return checksum(text, SUMMED_WIDTH) == sum;
}

static bool read_file(int file, struct record *newest) {
    char text[2 * RECORD_WIDTH + 1] = "";
    if (pread(file, text, 2 * RECORD_WIDTH, 0) != 2 * RECORD_WIDTH) {
        return false;
    }
    bool found = false;
    for (int i = 1; i >= 0; i--) {
        struct record record;
        text[(i + 1) * RECORD_WIDTH] = 0;
        if (parse(text + i * RECORD_WIDTH, &record) && (!found || record.sequence > newest->sequence)) {
            *newest = record;
            found = true;
        }
    }
    return found;
}

// Reads the current record. Uses the open file if it was deleted, and the new one if it was
// replaced. An agent that had to create a new file does not know the deadline in the old one, so
// that deadline applies until the new file has one. Leaves *record unchanged if nothing can be
// read.
static bool read_state(struct record *record) {
    int file = open(record_path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    bool known = record_file >= 0 && read_file(record_file, record);
    struct record found;
    if (file >= 0 && read_file(file, &found) && (found.armed || !record->armed)) {
        *record = found;
        if (record_file >= 0) {
            close(record_file);
        }
        record_file = file;
        return true;
    }
    if (file >= 0) {
        close(file);
    }
    return known;
}

// Reads the watchdog's deadline; see TimerRecord.java. Ignores a file that another user could have
// written.
static void read_watchdog(void) {
    char path[PATH_MAX];
    struct stat status;
    snprintf(path, sizeof path, "%s.watchdog", record_path);
    watchdog = (struct record){0};
    int file = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (file < 0) {
        return;
    }
    if (fstat(file, &status) == 0 && status.st_uid == geteuid() && read_file(file, &watchdog)) {
        ssize_t length = pread(file, device_path, sizeof device_path - 1, 2 * RECORD_WIDTH);
        device_path[length < 0 ? 0 : length] = 0;
        device_path[strcspn(device_path, "\n")] = 0;
        watchdog.armed = watchdog.armed && watchdog.ask_at != disarmed_for;
    }
    close(file);
}

// Reads both files, and returns the earlier deadlines.
static struct record read_deadlines(void) {
    read_state(&lease);
    read_watchdog();
    struct record record = watchdog.armed && (!lease.armed || watchdog.ask_at < lease.ask_at) ? watchdog : lease;
    record.sequence = lease.sequence + watchdog.sequence;
    return record;
}

// ---- waiting --------------------------------------------------------------------------------------------------------------

// Sleeps until the given time, including time in suspend. Wakes early if the agent exits.
static void wait_until(int64_t then, bool agent_lives) {
    struct itimerspec at = {.it_value = {.tv_sec = then / SECOND, .tv_nsec = then % SECOND}};
    timerfd_settime(timer, TFD_TIMER_ABSTIME, &at, NULL);
    struct pollfd events[] = {{.fd = timer, .events = POLLIN}, {.fd = agent_lives ? agent : -1, .events = POLLIN}};
    poll(events, 2, 1000);
}

static bool agent_lives(int parent) {
    struct pollfd event = {.fd = agent, .events = POLLIN};
    return agent >= 0 ? poll(&event, 1, 0) == 0 : getppid() == parent;
}

static int64_t earlier(int64_t a, int64_t b) {
    return a < b ? a : b;
}

// True if the agent has published a newer record, which may allow it to start the server again.
static bool is_outdated(const struct record *record) {
    return read_deadlines().sequence != record->sequence;
}

// ---- fencing --------------------------------------------------------------------------------------------------------------

// Stops the server: by immediate shutdown while there is time, then by SIGKILL.
// Returns the time of the next call.
static int64_t fence(const struct record *record, int64_t at) {
    static int64_t fenced_for;
    static bool gone;
    bool first = fenced_for != record->ask_at;
    if (first) {
        fenced_for = record->ask_at;
        gone = false;
    }
    if (gone && signal_servers(0) > 0 && is_outdated(record)) {
        return at;
    }
    // A server that is restarted after the deadline is killed immediately.
    bool by_force = at >= record->kill_at || gone;
    int alive = signal_servers(by_force ? SIGKILL : first ? SIGQUIT : 0);
    if (first && alive > 0) {
        log_line("WARNING", "the leader lease was not renewed and is about to expire: stopping PostgreSQL%s", by_force ? " with SIGKILL" : "");
    }
    if (alive > 0) {
        gone = false;
        return at + EXIT_POLL_INTERVAL;
    }
    if (!gone && !first) {
        log_line("WARNING", "PostgreSQL is stopped");
    }
    gone = true;
    return at + RESTART_POLL_INTERVAL;
}

// Disarms the watchdog, so that the host is not reset. Opening or closing the device restarts its
// timer, so the server must have been stopped. Returns false if it must be called again soon.
static bool disarm_watchdog(int64_t at, int parent) {
    static bool killed;
    if (!watchdog.armed || (at < watchdog.ask_at && agent_lives(parent))) {
        return true;
    }
    int device = open(device_path, O_WRONLY | O_APPEND | O_NONBLOCK | O_CLOEXEC);
    if (device < 0 && errno == EBUSY && at < watchdog.kill_at + SECOND) {
        // Only one process can have the device open, and the reset would end the agent anyway.
        if (at >= watchdog.kill_at + AGENT_GRACE && agent_lives(parent) && !killed) {
            killed = (agent >= 0 ? syscall(SYS_pidfd_send_signal, agent, SIGKILL, NULL, 0) : kill(parent, SIGKILL)) == 0;
            log_line("WARNING", "the agent holds the watchdog and does not react: killing it");
        }
        return false;
    }
    if (device >= 0 && write(device, "V", 1) == 1) {
        log_line("WARNING", "disarming watchdog %s", device_path);
    } else {
        log_line("WARNING", "could not disarm watchdog %s: %s", device_path, strerror(errno));
    }
    if (device >= 0) {
        close(device);
    }
    disarmed_for = watchdog.ask_at;
    return true;
}

// ---- the process ----------------------------------------------------------------------------------------------------------

// Reduces the risk of a late wake-up, as far as privileges allow.
static void raise_priority(void) {
    struct sched_param lowest = {.sched_priority = 1};
    if (sched_setscheduler(0, SCHED_FIFO, &lowest) != 0) {
        setpriority(PRIO_PROCESS, 0, -20);
    }
    mlockall(MCL_CURRENT | MCL_FUTURE);
    int file = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
    if (file >= 0) {
        if (write(file, "-1000", 5) < 0) {
            errno = 0; // not allowed
        }
        close(file);
    }
}

// Detaches from the agent's terminal, session and working directory. Only the state file or SIGKILL ends the guard.
static void detach(void) {
    setsid();
    for (int i = 0; i < 4; i++) {
        signal((int[]){SIGTERM, SIGINT, SIGHUP, SIGPIPE}[i], SIG_IGN);
    }
    if (chdir("/") != 0) {
        errno = 0;
    }
    tzset();
}

// Starts the process that lowers the priority of busy backends, unless it is running. That process
// ends with the guard. It calls setsid(), so that its work cannot use up the guard's share of the
// CPU. Its command line is replaced, so that it is not mistaken for the guard.
static void keep_session_watch(char **arguments) {
    static const char name[] = "tamada-sessions";
    static pid_t watcher;
    pid_t guard = getpid();
    signal(SIGCHLD, SIG_IGN);
    if ((watcher > 0 && kill(watcher, 0) == 0) || (watcher = fork()) != 0) {
        return;
    }
    sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){0});
    prctl(PR_SET_NAME, name);
    char state_file[PATH_MAX];
    snprintf(state_file, sizeof state_file, "%s", record_path); // it points into the command line
    for (int i = 0; arguments[i]; i++) {
        size_t length = strlen(arguments[i]);
        memset(arguments[i], 0, length);
        if (i == 0 && length >= strlen(name)) {
            memcpy(arguments[i], name, strlen(name));
        }
    }
    setsid();
    hold_recorded();
    while (getppid() == guard) {
        bool unfinished = false;
        if (host_is_overloaded()) {
            hold_recorded();
            int lowered = lower_busy_sessions(held_postmaster(), state_file, &unfinished);
            if (lowered > 0) {
                log_line("WARNING", "lowered the CPU priority of %d sessions that overload this host", lowered);
            }
        }
        if (!unfinished) {
            poll(NULL, 0, SESSION_POLL_INTERVAL / MILLISECOND);
        }
    }
    _exit(0);
}

// See JOURNAL_STREAM in systemd.exec(5).
static bool is_journal(int file) {
    const char *stream = getenv("JOURNAL_STREAM");
    unsigned long long device, inode;
    struct stat status;
    return stream && sscanf(stream, "%llu:%llu", &device, &inode) == 2 && fstat(file, &status) == 0 &&
            status.st_dev == device && status.st_ino == inode;
}

// Reports readiness to the agent and closes the pipe to it.
static bool report_ready(void) {
    bool written = write(STDOUT_FILENO, "ready\n", 6) == 6;
    int nothing = open("/dev/null", O_RDWR | O_CLOEXEC);
    return written && nothing >= 0 && dup2(nothing, STDIN_FILENO) >= 0 && dup2(nothing, STDOUT_FILENO) >= 0;
}

static int watch(int64_t generation, int parent, char **arguments) {
    if (!read_state(&lease)) {
        fprintf(stderr, "lease-guard: %s: could not read a valid state file\n", record_path);
        return 1;
    }
    hold_recorded();
    if (!report_ready()) {
        return 1;
    }
    for (;;) {
        bool agent_is_there = agent_lives(parent);
        // Read the clock first: if the guard is paused in between, it must not treat a renewed lease as expired.
        int64_t at = now();
        struct record record = read_deadlines();
        if (lease.generation > generation) {
            return 0; // a newer guard has taken over
        }
        hold_recorded();
        int64_t next = at + POLL_INTERVAL;
        if (record.armed && at >= record.ask_at) {
            next = fence(&record, at);
            bool stopped = next == at + RESTART_POLL_INTERVAL;
            if (stopped && (is_outdated(&record) || !disarm_watchdog(at, parent))) {
                next = at + EXIT_POLL_INTERVAL;
            } else if (stopped && !agent_is_there) {
                return 0; // no agent is left to restart the server
            }
        } else if (record.armed) {
            next = earlier(next, record.ask_at);
            hold_unrecorded();
        } else if (!agent_is_there) {
            return 0;
        }
        // Do not fork shortly before the server must be stopped.
        if (!record.armed || record.ask_at - at > POLL_INTERVAL) {
            keep_session_watch(arguments);
        }
        wait_until(next, agent_is_there);
    }
}

int main(int count, char **arguments) {
    if (count != 6) {
        fprintf(stderr, "Usage: lease-guard FILE GENERATION AGENT_PID DATA_DIRECTORY PROGRAM\n"
                        "Started by the Tamada agent; see docs/failover.md.\n");
        return 2;
    }
    int parent = atoi(arguments[3]);
    agent = open_process(parent);
    if (getppid() != parent) {
        return 1; // the agent has exited, and its PID may have been reused
    }
    record_path = arguments[1];
    servers_of(record_path, arguments[4], arguments[5]);
    timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    if (timer < 0) {
        perror("lease-guard: timerfd_create");
        return 1;
    }
    logs_to_journal = is_journal(STDERR_FILENO);
    detach();
    raise_priority();
    return watch(strtoll(arguments[2], NULL, 10), parent, arguments);
}
