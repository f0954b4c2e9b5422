#include "core/control/cluster/pause/pause_metrics.h"

namespace sixfold::control {

void AddPauseMetrics(const PauseStatus& status, MetricsText* text) {
  text->Begin("sixfold_paused", "1 if the cluster is paused, otherwise 0.");
  text->Add({}, status.state == PauseState::kPaused ? 1 : 0);
  text->Begin("sixfold_pauses_total", "Number of times that the cluster has paused.");
  text->Add({}, static_cast<double>(status.pauses));
  text->Begin("sixfold_resumes_total", "Number of times that the cluster has resumed.");
  text->Add({}, static_cast<double>(status.resumes));
  text->Begin("sixfold_last_resume_seconds", "Duration of the last resume, in seconds.");
  text->Add({}, static_cast<double>(status.last_resume_ms) / 1000);
  text->Begin("sixfold_paused_denied_total",
              "Number of connections from outside an allow-list while the cluster was paused.");
  text->Add({}, static_cast<double>(status.denied));
}

}  // namespace sixfold::control
