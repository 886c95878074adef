// Finds labels that begin with "dockherd." but mean nothing, which are usually typos.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace dockherd::model {

/// Warnings about the first few of them. Only the word after "dockherd." is checked, because each
/// feature checks its own options.
std::vector<std::string> unknown_label_warnings(const std::map<std::string, std::string>& labels);

}  // namespace dockherd::model
