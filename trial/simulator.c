#include "trial/simulator.h"

const struct simulator *engine_simulator;
