import seedrandom from 'seedrandom'
import type { NodeId, Random } from '../machine/machine.ts'
import { hashedNames } from './stream-keys.ts'
import { Xor128 } from './xor128.ts'

type Words = readonly (string | number)[]

/** Creates a seeded random stream that is independent of streams with other names: `independentStream(seed, 'client', 2)`. */
export function independentStream(seed: number, ...words: Words): Random {
  const key = [seed, ...words].reduce<string>((outer, word) => hashedNames(outer)(String(word)), '')
  return streamOf(key, ofSeedrandom)
}

/** Creates a node's `ctx.random`, which savepoints can rewind. `luck` is a hash, so nodes get independent streams. */
export function nodeStream(seed: number, node: NodeId, luck: number): Random {
  return streamOf(`${seed}/node/${node}/${luck}`, rewindable)
}

/**
 * Like `nodeStream`, but its named streams, from which programs draw, have the bits of `mask()` flipped. The root stream,
 * which seeds schedules, stays as it is.
 */
export function flippedNodeStream(seed: number, node: NodeId, luck: number, mask: () => number): Random {
  const rootKey = `${seed}/node/${node}/${luck}`
  return streamOf(rootKey, (key) => {
    const generator = rewindable(key)
    return key === rootKey ? generator : { int32: () => generator.int32() ^ mask() }
  })
}

interface Generator {
  int32(): number
}

/** Mutable state is stored in fields, so that savepoints can reach it. */
interface Stream extends Random {
  readonly generator: Generator
  streams: Map<string, Random> | undefined
}

function ofSeedrandom(key: string): Generator {
  return { int32: seedrandom.xor128(key).int32 }
}

function rewindable(key: string): Generator {
  return new Xor128(key)
}

function streamOf(key: string, generatorOf: (key: string) => Generator): Random {
  const generator = generatorOf(key)
  let keyOf: ReturnType<typeof hashedNames> | undefined
  const stream: Stream = {
    generator,
    streams: undefined,
    float: () => floatOf(generator),
    integer: (min, max) => min + Math.floor(floatOf(generator) * (max - min + 1)),
    chance: (probability) => floatOf(generator) < probability,
    pick: (items) => items[Math.floor(floatOf(generator) * items.length)]!,
    named: (name) => {
      let named = stream.streams?.get(name)
      if (named === undefined) {
        keyOf ??= hashedNames(key)
        named = streamOf(keyOf(String(name)), generatorOf)
        stream.streams ??= new Map()
        stream.streams.set(name, named)
      }
      return named
    },
  }
  return stream
}

function floatOf(generator: Generator): number {
  return (generator.int32() >>> 0) / 4294967296
}
