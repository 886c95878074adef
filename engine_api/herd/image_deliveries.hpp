// Tells the images that the herd delivers to this host from those that a user pulls or loads. The
// daemon's events are the same for both.
#pragma once

#include "base/clock.hpp"
#include "base/counted.hpp"

namespace dockherd::engine_api {

class ImageDeliveries {
 public:
  /// Lives as long as one delivery.
  class UnderWay {
   public:
    explicit UnderWay(ImageDeliveries& all) : all_(all), counted_(all.under_way_) {}
    ~UnderWay() { all_.events_due_until_ = all_.clock_.now() + max_event_delay; }
    UnderWay(const UnderWay&) = delete;
    UnderWay& operator=(const UnderWay&) = delete;

   private:
    ImageDeliveries& all_;
    Counted counted_;
  };

  explicit ImageDeliveries(Clock& clock) : clock_(clock) {}

  /// Whether an event that arrives now may be that of a delivery.
  bool explain_an_event() const { return under_way_ > 0 || clock_.now() < events_due_until_; }

 private:
  static constexpr std::chrono::seconds max_event_delay{2};

  Clock& clock_;
  std::size_t under_way_ = 0;
  TimePoint events_due_until_{};
};

}  // namespace dockherd::engine_api
