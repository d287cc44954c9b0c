import type { Lesson } from '../../explore/session/lesson.ts'
import { dhtAfterwards, dhtCluster } from './clusters/dht-cluster.ts'

const NAMES = ['john', 'bill', 'jane', 'steve', 'kate', 'mary', 'paul', 'anna']
const READS_OF_KATE = 8
/** So many names a server has room for. */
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
  about: 'what copies of data are good for, and what they cost',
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
    shows: ({ keys, readsAnswered }) => `${keys.length} name${keys.length === 1 ? '' : 's'}, ${readsAnswered} reads`,
  }),
  fields: [],
  steps: [
    {
      until: ({ kind, node }) => kind === 'start' && node === 'c2',
      tell: 'Four servers share eight names, and each name is kept by one of them. Beside each server you see how many names it keeps, and how many reads it has answered; a read is a question for a name. c1 and c2 are clients, and ask.',
    },
    {
      until: ({ kind, operation }) => kind === 'return' && operation === READS_OF_KATE - 1,
      tell: 'Everybody wants to know about kate: the clients have asked for her eight times. n3 keeps her, so it had to answer each time, and the other three could not help.',
    },
    {
      until: ({ kind, node }) => kind === 'crash' && node === 'n2',
      tell: 'n1 and n2 break, for good, and their disks with them. john was at n1.',
    },
    {
      ask: 'Now c1 is going to ask for john. Who will answer?',
      answers: [
        { text: 'n3 or n4', why: 'They know that n1 kept john, but they do not have him.' },
        { text: 'nobody', isRight: true, why: 'Only n1 had john.' },
      ],
    },
    {
      until: 'the end',
      tell: 'Look at PROPERTIES: three of the four are broken. Parallelism means that several servers share the reads, but n3 answered them all. Availability means that whoever asks is answered, but c1 was not. And there is a loss, as john is gone. Only the cost is low: no server needs more room than it has, which is for seven names.',
    },
    {
      variant: 'copies everywhere',
      until: ({ kind, operation }) => kind === 'return' && operation === READS_OF_KATE - 1,
      tell: 'The same again from the beginning, but now every server has a copy of every name. Keeping copies is called replication, and this is full replication. Again the clients have asked for kate eight times, and each server has answered two times.',
    },
    {
      ask: 'n1 and n2 will break again. Which of the four properties will be broken in the end?',
      answers: [
        { text: 'availability and no loss, as before', why: 'n3 and n4 have john as well, and can answer.' },
        { text: 'low cost', isRight: true, why: 'Each server keeps eight names, and has room for seven.' },
        { text: 'none', why: 'Look at how many names each server keeps. It has room for seven.' },
      ],
    },
    {
      until: 'the end',
      tell: 'Two of four servers are gone, and the clients have not noticed: c1 was told about john, and nothing is lost. But each name takes up room four times.',
    },
    {
      change: 'Look for something in between. Change one thing:',
      choices: [
        {
          text: 'keep two copies of each name, on different servers',
          variant: 'two of each',
          helps: false,
          why: 'Two copies are cheap, and enough where one server breaks. But john was at n1 and n2, and both are gone.',
        },
        {
          text: 'keep three copies of each name, on different servers',
          variant: 'three of each',
          helps: true,
          why: 'Whichever two servers break, a third one has a copy, and there is room for all. This is partial replication: you choose how many copies you pay for, and so how many servers may break at once.',
        },
      ],
    },
  ],
  summary:
    'Without copies one server has to answer all who ask for a name, and when it breaks, the name is gone. With copies everywhere nothing of that happens, at the highest cost. With a few copies you get most of it for less.',
}
