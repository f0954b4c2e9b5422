// EventScheduler runs the events defined with CREATE EVENT. It is active only on the writer, and
// only while the event_scheduler variable is ON and the cluster allows side effects.
//
// One thread finds the events that are due. Each execution gets its own thread and session, and has
// the privileges of the event's definer. As in MySQL, an event starts on schedule even if its
// previous execution is still running. At most kMaxRuns executions run at once; further events wait
// until one ends.
//
// The execution time is committed to the catalog before the event runs, so that a new writer
// resumes where the old one stopped. An event that was due while there was no writer runs late. A
// recurring event makes up at most one missed execution.
//
// After its last execution an event is dropped, or disabled if it has ON COMPLETION PRESERVE.
// Errors raised by an event are written to the log.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <string>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/base/runtime/background_thread.h"
#include "core/engine/catalog/definitions.h"

namespace sixfold::server {

class Server;
class Session;

class EventScheduler {
 public:
  /// Starts the scheduler thread.
  explicit EventScheduler(Server& server);
  /// Interrupts the running events and waits for them to end.
  ~EventScheduler();
  EventScheduler(const EventScheduler&) = delete;
  EventScheduler& operator=(const EventScheduler&) = delete;

 private:
  /// An event and its next execution time.
  struct Entry {
    catalog::EventPtr event;
    int64_t due_us = 0;  // Wall-clock time; 0 if the event will not run again.
  };
  /// One execution of an event.
  struct Run {
    BackgroundThread thread;
    Session* session = nullptr;  // Guarded by mutex_. Null unless the body is running.
    bool ended = false;          // Guarded by mutex_.
  };

  void Loop();
  /// Returns how long the scheduler thread may sleep, in microseconds.
  int64_t SleepTimeUs() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Reloads the event definitions if the catalog has changed or the clock was set back.
  void Refresh();
  void StartDue();
  void RunOne(const catalog::EventDef& event, int64_t due_us, Run* run);
  /// Commits the event's execution time to the catalog. Returns false if the commit did not
  /// succeed, for example because another instance has become the writer.
  bool CommitExecutionTime(const catalog::EventDef& event, int64_t due_us);
  void Execute(const catalog::EventDef& event, Run* run);
  /// Drops or disables an event after its last execution, unless it has been altered since.
  void Retire(const catalog::EventDef& event);

  Server& server_;
  Mutex mutex_;
  ConditionVariable wake_;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  Lsn catalog_lsn_;  // The catalog LSN that entries_ reflects. Used only by the scheduler thread.
  /// The wall-clock time of the last Refresh(). Used only by the scheduler thread.
  int64_t refreshed_us_ = 0;
  std::map<std::string, Entry> entries_ ABSL_GUARDED_BY(mutex_);  // Keyed by schema and name.
  std::list<Run> runs_ ABSL_GUARDED_BY(mutex_);
  BackgroundThread thread_;
};

}  // namespace sixfold::server
