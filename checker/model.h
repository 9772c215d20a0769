/* Models that are built against a source tree include this path, which is part of the model interface. */
#include "checker/model/model.h"
