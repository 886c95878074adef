// Shows moves and updates, and follows them to their end.
#pragma once

#include "cli/herd/herd_client.hpp"
#include "cli/output/listing.hpp"

namespace dockherd::cli {

int show_moves(const json& moves, const ListingFlags& flags);

/// Shows moves that are planned or have just begun. Fails when one of them cannot be created.
int show_plan(const json& moves);

/// Tells each step of moves or of a rolling update, until all have ended. Returns the exit code.
int follow_moves(HerdClient& herd, const json& moves);

}  // namespace dockherd::cli
