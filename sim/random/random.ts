import seedrandom from 'seedrandom'
import type { Random } from '../machine/machine.ts'
import { Xor128 } from './xor128.ts'

/** A stream of its own for whatever the words name: `randomStream(seed, 'plan')`, `randomStream(seed, 'client', 2)`. */
export function randomStream(seed: number, ...words: readonly (string | number)[]): Random {
  return streamOf(seeded([seed, ...words].join('/')))
}

/** The same numbers for a node of a world: these can be rewound with it, and a named stream costs next to nothing. */
export function nodeStream(seed: number, ...words: readonly (string | number)[]): Random {
  return streamOf(new Xor128([seed, ...words].join('/')))
}

interface Generator {
  int32(): number
  named(name: string): Generator
}

/** What changes is in its fields, where a savepoint finds it. */
interface Stream extends Random {
  readonly generator: Generator
  streams: Map<string, Random> | undefined
}

function seeded(key: string): Generator {
  return { int32: seedrandom.xor128(key).int32, named: (name) => seeded(`${key}/${name}`) }
}

function streamOf(generator: Generator): Random {
  const stream: Stream = {
    generator,
    streams: undefined,
    float: () => floatOf(generator),
    integer: (min, max) => min + Math.floor(floatOf(generator) * (max - min + 1)),
    chance: (probability) => floatOf(generator) < probability,
    pick: (items) => items[Math.floor(floatOf(generator) * items.length)]!,
    named: (name) => {
      let named = stream.streams?.get(name)
      if (named === undefined) (stream.streams ??= new Map()).set(name, (named = streamOf(generator.named(name))))
      return named
    },
  }
  return stream
}

function floatOf(generator: Generator): number {
  return (generator.int32() >>> 0) / 4294967296
}
