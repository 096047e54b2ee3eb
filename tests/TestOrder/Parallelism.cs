using Xunit.v3;

// One test per core would leave a small machine idle, because many tests wait for timers.
[assembly: Parallelization(MaxThreads = 4)]
