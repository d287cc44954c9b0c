import type { Lesson } from '../../explore/session/lesson.ts'
import { dhtAfterwards, dhtCluster } from './clusters/dht-cluster.ts'

const NAMES = ['john', 'bill', 'jane', 'steve', 'kate', 'mary', 'paul', 'anna']
const READS_OF_KATE = 8
/** The number of names that a server can store. */
const ROOM = 7

/** A write is done once every copy has it, so that any copy can answer a read. */
const copies = (count: number) => ({
  replicas: count,
  writeQuorum: count,
  ownWrites: count,
  readQuorum: 1,
  readsAt: 'any replica' as const,
  tokens: 4,
})

const parallelism = dhtAfterwards('parallelism', (servers) => {
  const [first, ...others] = servers.filter(({ readsAnswered }) => readsAnswered > 0)
  return others.length > 0 ? undefined : `${first?.id} has answered all reads, and the others none`
})
const availability = dhtAfterwards('availability', (_servers, history) => {
  const unanswered = history.find(({ outcome }) => outcome !== 'ok')
  return unanswered === undefined ? undefined : 'a client has asked, and was not answered'
})
const noLoss = dhtAfterwards('no loss', (servers) => {
  const lost = NAMES.find((name) => servers.every(({ keys }) => !keys.includes(name)))
  return lost === undefined ? undefined : `nobody has ${lost} any more`
})
const lowCost = dhtAfterwards('low cost', (servers) => {
  const full = servers.find(({ keys }) => keys.length > ROOM)
  return full === undefined ? undefined : `${full.id} keeps ${full.keys.length} names, and has room for ${ROOM}`
})

export const lesson: Lesson = {
  title: 'Replication',
  about: 'two of four servers fail permanently',
  reference: 'DeCandia et al., "Dynamo: Amazon\'s Highly Available Key-value Store" (2007)',
  ...dhtCluster({
    name: 'replication',
    about: 'four servers with eight names, of which two fail for good',
    servers: 4,
    members: 4,
    clients: 2,
    ring: 59,
    luck: 2,
    variants: {
      'no copies': copies(1),
      'copies everywhere': copies(4),
      'two of each': copies(2),
      'three of each': copies(3),
      'two of each, reads both': { ...copies(2), readQuorum: 2 },
    },
    keys: NAMES,
    operations: [
      ...Array.from({ length: READS_OF_KATE }, (_, place) => ({
        client: place % 2,
        atMs: 100 + 50 * place,
        input: { action: 'get', key: 'kate' } as const,
      })),
      { client: 0, atMs: 1_000, input: { action: 'get', key: 'john' } },
    ],
    faults: [
      { id: 1, kind: 'kill', node: 'n1', atMs: 800, forGood: true },
      { id: 2, kind: 'kill', node: 'n2', atMs: 800, forGood: true },
    ],
    calmAtMs: 2_200,
    durationMs: 3_000,
    properties: [parallelism, availability, noLoss, lowCost],
    shows: ({ keys, readsAnswered }) => `${keys.length} key${keys.length === 1 ? '' : 's'}, ${readsAnswered} reads`,
  }),
  fields: [],
  propertyLabels: {
    parallelism: 'load balancing',
    availability: 'availability',
    'no loss': 'durability',
    'low cost': 'capacity',
  },
  steps: [
    {
      until: ({ kind, node }) => kind === 'start' && node === 'c2',
      tell: 'Four servers store eight keys on a hash ring, as in Dynamo. The replication factor, the number of servers that store each key, is 1. Each server has capacity for seven keys. On the left are the keys it stores and the reads it has served.',
    },
    {
      until: ({ kind, operation }) => kind === 'return' && operation === READS_OF_KATE - 1,
      tell: 'The clients have read kate eight times. It is a hot key, one that attracts much of the load. Only n3 stores it, so n3 served every read.',
    },
    {
      until: ({ kind, node }) => kind === 'crash' && node === 'n2',
      tell: 'n1 and n2 crash permanently, and their disks are lost. n1 stored john.',
    },
    {
      ask: 'c1 now reads john. Who returns its value?',
      answers: [
        {
          text: 'The successor of n1 on the ring',
          why: 'A successor can take over a range, but not data that it never received.',
        },
        { text: 'n3 and n4 together', why: 'They know where john was stored, but neither has any part of it.' },
        { text: 'Nobody', isRight: true, why: 'The only copy was on n1.' },
      ],
    },
    {
      until: 'the end',
      tell: 'Three properties are violated. Load balancing: several servers should share the reads. Availability: every request to a running server should succeed. Durability: stored data should survive failures.',
    },
    {
      variant: 'copies everywhere',
      until: ({ kind, operation }) => kind === 'return' && operation === READS_OF_KATE - 1,
      tell: 'Here is the same run with full replication: every server stores every key. The protocol is read-one, write-all (ROWA): a write must reach all replicas, so any one can serve a read. Each server has served two of the eight reads.',
    },
    {
      ask: 'n1 and n2 will crash again. Which property is violated this time?',
      answers: [
        { text: 'Capacity', isRight: true, why: 'Each server stores eight keys, and has capacity for seven.' },
        {
          text: 'Availability, because no majority is left',
          why: 'A read needs only one replica here, and this run has no writes.',
        },
        { text: 'Durability, because two disks are lost', why: 'n3 and n4 each have every key.' },
      ],
    },
    {
      until: 'the end',
      tell: 'Every read succeeded and no key was lost, but the data takes four times the space.',
    },
    {
      change: 'Which configuration satisfies all four properties?',
      choices: [
        {
          text: 'Two replicas per key, reading from either',
          variant: 'two of each',
          helps: false,
          why: 'Two replicas survive one failure. But john was on n1 and n2.',
        },
        {
          text: 'Three replicas per key, reading from any one',
          variant: 'three of each',
          helps: true,
          why: 'Whichever two servers fail, one replica remains, and no server is over capacity. Storing each key on only some servers is partial replication.',
        },
        {
          text: 'Two replicas per key, reading from both',
          variant: 'two of each, reads both',
          helps: false,
          why: 'Reading more replicas adds no copies, and makes a read depend on more servers.',
        },
      ],
    },
  ],
  summary:
    'With f + 1 replicas, data survives f failures. ROWA keeps reads available, but one failed replica blocks writes. Dynamo lets you choose: of N replicas, a read waits for R and a write for W. The two sets intersect if R + W > N.',
}
