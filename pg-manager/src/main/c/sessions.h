// Keeps the sessions of a server from starving the agent.
#ifndef SESSIONS_H
#define SESSIONS_H

#include <stdbool.h>

// Whether so many tasks want the CPUs that the agent may get too little time. This is cheap.
bool host_is_overloaded(void);

// Lowers the priority of the postmaster's runnable sessions, if they are that many. Takes up to about a second.
// state_file: the guard's state file, next to which the agent records its own backend, which keeps its priority
// Returns the number of sessions for which this is newly done; sets *unfinished if it must be called again at once.
int lower_busy_sessions(int postmaster, const char *state_file, bool *unfinished);

#endif
