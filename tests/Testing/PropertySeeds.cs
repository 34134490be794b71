using CsCheck;

namespace SwarmOrleans.Testing;

/// <summary>Makes property tests repeatable. CsCheck's own <c>seed</c> fixes only the first iteration.</summary>
public static class PropertySeeds
{
    /// <summary>Whether <c>PROPERTY_SEEDS=random</c> leaves the seeds to CsCheck.</summary>
    public static bool AreRandom { get; } = Environment.GetEnvironmentVariable("PROPERTY_SEEDS") == "random";

    /// <summary>A generator that yields the same inputs in every run, on any number of threads.</summary>
    public static Gen<T> Seeded<T>(this Gen<T> generator) => AreRandom ? generator : new SeededGen<T>(generator);

    private sealed class SeededGen<T>(Gen<T> inner) : Gen<T>
    {
        private readonly PCG _seeds = new(1, 0x9E3779B97F4A7C15);
        private readonly Lock _lock = new();

        public override T Generate(PCG pcg, Size? min, out Size size)
        {
            ulong seed;
            lock (_lock)
            {
                seed = _seeds.Next64();
            }

            return inner.Generate(new PCG(2, seed), min, out size);
        }
    }
}
