import type { Random } from '../../../sim/machine/machine.ts'

/**
 * The number of values drawn from each random stream. The root stream has no name, and nested streams have a path of
 * names.
 */
export type DrawCounts = readonly (readonly [names: readonly string[], draws: number])[]

/** A random stream that counts its draws, so that a replay can advance an identical stream to the same position. */
export class CountedRandom implements Random {
  private readonly stream: Random
  private readonly streams = new Map<string, CountedRandom>()
  private draws = 0

  constructor(stream: Random) {
    this.stream = stream
  }

  float(): number {
    this.draws++
    return this.stream.float()
  }

  integer(min: number, max: number): number {
    this.draws++
    return this.stream.integer(min, max)
  }

  chance(probability: number): boolean {
    this.draws++
    return this.stream.chance(probability)
  }

  pick<T>(items: readonly T[]): T {
    this.draws++
    return this.stream.pick(items)
  }

  named(name: string): CountedRandom {
    let stream = this.streams.get(name)
    if (stream === undefined) {
      stream = new CountedRandom(this.stream.named(name))
      this.streams.set(name, stream)
    }
    return stream
  }

  counts(): DrawCounts {
    const within = [...this.streams].flatMap(([name, stream]) =>
      stream.counts().map(([names, draws]) => [[name, ...names], draws] as const),
    )
    return [[[], this.draws], ...within]
  }

  /** Skips the given number of draws in each stream. */
  advance(counts: DrawCounts): void {
    for (const [names, draws] of counts) {
      const stream = names.reduce<CountedRandom>((above, name) => above.named(name), this)
      for (let drawn = 0; drawn < draws; drawn++) stream.float()
    }
  }
}
