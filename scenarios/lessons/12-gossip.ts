import type { Lesson } from '../../explore/session/lesson.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import { dhtCluster } from './clusters/dht-cluster.ts'

const arrived =
  (message: string, from: string, to: string) =>
  ({ kind, label, peer, node }: TraceEvent) =>
    kind === 'deliver' && label === message && peer === from && node === to

/** Every server keeps everything, and one is enough for a write. */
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
  about: 'how servers find out what they lack without sending everything',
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
    operations: [{ client: 0, atMs: 200, input: { action: 'put', key: 'kate', value: 'any', isBlind: true } }],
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
    shows: ({ keys, keysSent }) => `${keys.length} names${keysSent === 0 ? '' : `, sent ${keysSent}`}`,
  }),
  fields: [],
  steps: [
    {
      until: ({ kind, node }) => kind === 'start' && node === 'c1',
      tell: 'Each of the servers n1 to n5 keeps the same table, whose keys are 60 names, so that a client such as c1 can ask any of them. Tables that are to be equal are called replicas.',
    },
    {
      until: ({ kind }) => kind === 'fault',
      tell: 'The network breaks: n2 and c1 are on one side, the other four servers on the other.',
    },
    {
      until: ({ kind }) => kind === 'return',
      tell: 'c1 has given n2 a new name, kate. Now n2 has 61 names, and the others have 60. For a second n2 tries to tell them, but nothing gets through, and then it stops: a server may be away for a minute or for ever.',
    },
    {
      until: ({ kind }) => kind === 'heal',
      tell: 'More than two seconds have passed, and the network is whole again.',
    },
    {
      ask: 'Will the other four have kate soon?',
      answers: [
        {
          text: 'yes, n2 sends it to them now',
          why: 'n2 has stopped trying, and has not written down who lacks what.',
        },
        {
          text: 'no',
          isRight: true,
          why: 'n2 has stopped trying, and the others have never heard of kate. Nobody knows that anything is missing.',
        },
      ],
    },
    {
      until: 'the end',
      tell: 'Two seconds later they still have 60 names, and n2 has 61. The property "replicas are equal" is broken. The servers do talk all the time, as you see, but GossipSyn and GossipAck only tell which servers there are.',
    },
    {
      change: 'Change one thing of the protocol:',
      choices: [
        {
          text: 'n2 tries for two seconds, not for one',
          variant: 'nobody compares, tries longer',
          helps: false,
          why: 'The network was broken for longer. However long a server tries, that can happen.',
        },
        {
          text: 'twice a second each server sends all its names to another',
          variant: 'all is sent',
          helps: false,
          why: 'All would come to have kate, but names that everybody has are sent again and again.',
        },
        {
          text: 'twice a second each server compares hashes of its names with another',
          variant: 'hashes are compared',
          helps: true,
          until: arrived('Compare', 'n3', 'n2'),
          why: 'Let us see how. n3 has picked another server at random, n2, and its message Compare has arrived. It has no names in it but five hashes. A hash is a short number that is computed from many names: equal names give equal hashes. Each of the five stands for a part of the table.',
        },
      ],
    },
    {
      ask: 'n2 computes the same five hashes from its own 61 names. Four are equal, and one is not. What should it do?',
      answers: [
        {
          text: 'send all names of that part',
          why: 'That would work, and send ten names for one that is missing. With a million names it would be a fifth of them.',
        },
        {
          text: 'compare hashes of smaller parts',
          isRight: true,
          why: 'What differs is in that part, so n2 cuts it into 16 smaller ones, and answers with a hash of each.',
        },
      ],
    },
    {
      until: arrived('Compare', 'n2', 'n3'),
      tell: 'The answer has arrived, a Compare with 16 hashes. Again n3 looks for the one that differs. So few names are left there that n3 now tells n2 which of them it has.',
    },
    {
      until: arrived('Handover', 'n2', 'n3'),
      tell: 'n2 has seen what n3 lacks, and sent it: n3 has 61 names. One name was sent, and not 61. Hashes of parts, of parts of these, and so on are called a Merkle tree. With a million names it takes four messages more.',
    },
    {
      until: ({ kind, label, node }) => kind === 'deliver' && label === 'Pulled' && node === 'n1',
      tell: 'Now all five have kate. n5 has it from n3, n4 from n5, and n1 from n2. Nobody planned that: each server talks to another one, picked at random, and news goes round as it does among people. That is why this is called gossip.',
    },
  ],
  summary:
    'A server that missed a write does not know it. So each server now and then compares with another, picked at random, and a tree of hashes leads the two to what differs. Soon all have the same, and hardly anything is sent that the other has.',
}
