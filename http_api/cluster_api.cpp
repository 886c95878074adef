#include "http_api/action_api.hpp"
