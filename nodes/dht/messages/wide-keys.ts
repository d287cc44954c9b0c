import type { Quorums } from './quorums.ts'

/**
 * Keys that must stay available while any minority of the members is down. They have more replicas than other keys, and
 * strict majority quorums. A ring gets them through a WIDEN event, so they move like keys in any other ring change.
 */
export interface WideKeys {
  readonly prefix: string
  /** An odd number. It limits the messages of a request in a large ring. */
  readonly maxReplicas: number
}

/** The number of replicas of a wide key. It is odd, because one more replica would not tolerate another failure. */
export function wideReplicas({ maxReplicas }: WideKeys, memberCount: number): number {
  return Math.min(maxReplicas, memberCount % 2 === 0 ? memberCount - 1 : memberCount)
}

/** Returns a key's quorums in a ring, or undefined if they are the ordinary ones. */
export function wideQuorums(
  ordinary: Quorums,
  wideKeys: readonly WideKeys[] | undefined,
  memberCount: number,
  key: string,
): Quorums | undefined {
  let replicas = 0
  // A key that has several of the prefixes gets the most replicas that any of them gives.
  for (const keys of wideKeys ?? []) {
    if (key.startsWith(keys.prefix)) replicas = Math.max(replicas, wideReplicas(keys, memberCount))
  }
  if (replicas <= ordinary.replicas) return undefined
  const majority = (replicas + 1) / 2
  return { replicas, writeQuorum: majority, readQuorum: majority, ownWrites: majority }
}
