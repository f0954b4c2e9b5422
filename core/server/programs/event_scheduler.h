// EventScheduler: runs the events of CREATE EVENT, on the writer and while event_scheduler is ON.
//
// One thread looks at what is due; each event runs in a thread and a session of its own, with its
// definer's rights. When it ran is written down before it runs, so that a new writer goes on where
// the old one was: an event that was due while nobody was the writer runs late, one that repeats at
// most once. As in MySQL an event starts at its time although its last run still goes on; beyond
// kMaxRuns at a time, all wait for one to end.
//
// An event after its last time is dropped, or disabled where it says ON COMPLETION PRESERVE. What
// goes wrong in one is logged.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <string>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/base/runtime/background_thread.h"
#include "core/catalog/definitions.h"

namespace sixfold::server {

class Server;
class Session;

class EventScheduler {
 public:
  explicit EventScheduler(Server& server);
  /// Interrupts what runs and waits for it.
  ~EventScheduler();
  EventScheduler(const EventScheduler&) = delete;
  EventScheduler& operator=(const EventScheduler&) = delete;

 private:
  struct Entry {
    catalog::EventPtr event;
    int64_t due_us = 0;  // 0: never again
  };
  struct Run {
    BackgroundThread thread;
    Session* session = nullptr;  // guarded by mutex_; null before and after
    bool ended = false;          // guarded by mutex_
  };

  void Loop();
  /// How long the loop may sleep, in microseconds.
  int64_t UntilNext() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Reads the definitions again if they changed or if the clock was set back.
  void Refresh();
  void StartDue();
  void RunOne(const catalog::EventDef& event, int64_t due_us, Run* run);
  /// False: somebody else is the writer now.
  bool WriteDown(const catalog::EventDef& event, int64_t due_us);
  void Execute(const catalog::EventDef& event, Run* run);
  void Retire(const catalog::EventDef& event);

  Server& server_;
  Mutex mutex_;
  ConditionVariable wake_;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  Lsn catalog_;               // what entries_ are as of; the loop's
  int64_t refreshed_us_ = 0;  // wall clock at the last Refresh(); the loop's
  std::map<std::string, Entry> entries_ ABSL_GUARDED_BY(mutex_);  // by schema and name
  std::list<Run> runs_ ABSL_GUARDED_BY(mutex_);
  BackgroundThread thread_;
};

}  // namespace sixfold::server
