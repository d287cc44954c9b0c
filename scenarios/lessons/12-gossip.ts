import type { Lesson } from '../../explore/session/lesson.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import { dhtCluster } from './clusters/dht-cluster.ts'

const arrived =
  (message: string, from: string, to: string) =>
  ({ kind, label, peer, node }: TraceEvent) =>
    kind === 'deliver' && label === message && peer === from && node === to

/** Every server replicates every key, and a write needs only one acknowledgement. */
const copies = {
  replicas: 5,
  writeQuorum: 1,
  readQuorum: 1,
  ownWrites: 1,
  suspectAfterMs: 10_000,
  choresEveryMs: 1_000,
}
const ONCE_A_DAY_MS = 86_400_000

export const lesson: Lesson = {
  title: 'Gossip',
  about: 'four replicas miss a write',
  reference: 'Demers et al., "Epidemic Algorithms for Replicated Database Maintenance" (1987)',
  ...dhtCluster({
    name: 'gossip',
    about: 'five servers with the same names, of which four miss one',
    servers: 5,
    members: 5,
    clients: 1,
    ring: 239,
    luck: 369,
    variants: {
      'nobody compares': { ...copies, repairEveryMs: ONCE_A_DAY_MS },
      'nobody compares, tries longer': { ...copies, repairEveryMs: ONCE_A_DAY_MS, requestTimeoutMs: 2_000 },
      'all is sent': { ...copies, repairEveryMs: 500, bug: 'sends-everything' },
      'hashes are compared': { ...copies, repairEveryMs: 500 },
    },
    keys: Array.from({ length: 60 }, (_, place) => `name${place + 1}`),
    operations: [{ client: 0, atMs: 200, input: { action: 'put', key: 'kate', value: 'any', isBlind: false } }],
    faults: [
      {
        id: 1,
        kind: 'partition',
        atMs: 100,
        forMs: 2_300,
        groups: [
          ['n2', 'c1'],
          ['n1', 'n3', 'n4', 'n5'],
        ],
      },
    ],
    calmAtMs: 2_600,
    durationMs: 4_600,
    properties: ['replicas are equal', 'only what is missing is sent'],
    shows: ({ keys, keysSent }) => `${keys.length} keys${keysSent === 0 ? '' : `, sent ${keysSent}`}`,
  }),
  fields: [],
  propertyLabels: { 'replicas are equal': 'convergence', 'only what is missing is sent': 'no redundant data' },
  steps: [
    {
      until: ({ kind, node }) => kind === 'start' && node === 'c1',
      tell: 'Five replicas store the same 60 keys. Any one accepts a write and then forwards it to the others. They promise only eventual consistency: if writes stop, all replicas eventually converge to the same state.',
    },
    {
      until: ({ kind }) => kind === 'fault',
      tell: 'A partition separates n2 and client c1 from the other four replicas.',
    },
    {
      until: ({ kind }) => kind === 'return',
      tell: 'c1 has written a new key, kate, so n2 has 61 keys. n2 tries to forward the write for one second, and then gives up.',
    },
    {
      until: ({ kind }) => kind === 'heal',
      tell: 'After more than two seconds, the partition heals.',
    },
    {
      ask: 'When will the other four receive kate?',
      answers: [
        { text: 'Never', isRight: true, why: 'n2 has given up, and the others do not know that they missed anything.' },
        { text: 'As soon as n2 can reach them', why: 'n2 kept no record of which replicas missed the write.' },
        {
          text: 'With the next heartbeat',
          why: 'Heartbeats here carry only membership: which servers exist and are up.',
        },
      ],
    },
    {
      until: 'the end',
      tell: 'Two seconds later, four replicas still have 60 keys. Eventual consistency does not happen by itself: something must find and repair the differences.',
    },
    {
      change: 'Which change makes the replicas converge without sending redundant data?',
      choices: [
        {
          text: 'Keep retrying each forwarded write for twice as long',
          variant: 'nobody compares, tries longer',
          helps: false,
          why: 'A partition can outlast any retry limit.',
        },
        {
          text: 'Periodically push the whole data set to a random peer',
          variant: 'all is sent',
          helps: false,
          why: 'The replicas would converge, but every round resends keys that the peer already has.',
        },
        {
          text: 'Periodically compare hashes with a random peer',
          variant: 'hashes are compared',
          helps: true,
          until: arrived('Compare', 'n3', 'n2'),
          why: 'Periodic reconciliation of replicas is called anti-entropy. n3 has picked n2 and sent it five hashes, each summarizing one range of keys. Equal hashes almost certainly mean equal data.',
        },
      ],
    },
    {
      ask: 'One of the hashes differs on n2. Which next step scales best to millions of keys?',
      answers: [
        { text: 'Send all the data in that range', why: 'That is about a fifth of the data set, to repair one key.' },
        {
          text: 'Send hashes of its subranges',
          isRight: true,
          why: 'n2 splits the range into 16 parts, so each step narrows the search by a factor of 16.',
        },
        {
          text: 'Send a hash of each key in that range',
          why: 'The cost would still be proportional to the number of keys.',
        },
      ],
    },
    {
      until: arrived('Compare', 'n2', 'n3'),
      tell: 'n3 receives the 16 hashes and finds the one that differs. That subrange is small, so n3 replies with a list of the keys that it has there.',
    },
    {
      until: arrived('Handover', 'n2', 'n3'),
      tell: 'One key was sent instead of 61. A tree in which each hash summarizes those below it is a Merkle tree. It locates a difference in a number of steps that is logarithmic in the number of keys.',
    },
    {
      until: ({ kind, label, node }) => kind === 'deliver' && label === 'Pulled' && node === 'n1',
      tell: 'Now all five have kate: n5 got it from n3, n4 from n5, and n1 from n2. Spreading updates through random pairs is called gossip, or an epidemic protocol. It is expected to reach N replicas in O(log N) rounds.',
    },
  ],
  summary:
    'Anti-entropy provides eventual consistency whichever writes were missed. Gossip spreads the repairs without a coordinator, and Merkle trees keep each comparison small.',
}
