import { entriesUnder } from '../../merkle/merkle.ts'
import type { Member } from '../messages/member.ts'
import { give } from '../replicas/repair.ts'
import { comparePositions, type Ring, type Token } from '../../ring/ring.ts'
import type { DhtBug } from './bug.ts'

/**
 * Correct but inefficient designs, which lessons use to motivate consistent hashing and Merkle trees. They are not in
 * `dhtBugs`, because a sweep finds nothing wrong with them.
 */
export const wastefulDesigns: readonly DhtBug[] = [
  {
    id: 'hash-mod-n',
    about: 'Keys are placed by their hash modulo the number of members',
    violates: 'no key moves in vain',
    rarity: 'common',
    rules: { ringOf: hashModN },
  },
  {
    id: 'sends-everything',
    about: 'Anti-entropy sends every shared key, including those that the other replica already has',
    violates: 'only what is missing is sent',
    rarity: 'common',
    rules: {
      reconcile: (dht, { id, uri }, arcs) =>
        give(
          dht,
          uri,
          id,
          [...arcs.values()].flatMap((section) => Array.from(entriesUnder(section, ''), ([position]) => position)),
        ),
    },
  },
]

/** The hash is a position's first hex digit, so students can compute the modulo in their heads. */
const HASHES = [...'0123456789abcdef']

/** Expresses hash-mod-N placement as a ring with one arc per hash value, so the other code works unchanged. */
function hashModN(members: Iterable<Member>): Ring {
  const inOrder = [...members].sort((one, other) => comparePositions(one.uri, other.uri))
  if (inOrder.length === 0) return []
  return HASHES.map((digit, hash): Token => {
    return { position: digit.padEnd(40, 'f'), owner: inOrder[hash % inOrder.length]!.id }
  })
}
