import type { Lesson } from '../../explore/session/lesson.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import { dhtCluster } from './clusters/dht-cluster.ts'

const after =
  (ms: number) =>
  ({ atUs }: TraceEvent) =>
    atUs >= 1_000 * ms

const oneCopy = { replicas: 1, writeQuorum: 1, readQuorum: 1, ownWrites: 1 }

export const lesson: Lesson = {
  title: 'Hash ring',
  about: 'why few keys move when a server joins: consistent hashing',
  ...dhtCluster({
    name: 'hash-ring',
    about: 'three servers that share five names, and a fourth that joins',
    servers: 4,
    members: 3,
    clients: 1,
    ring: 241,
    luck: 76,
    variants: {
      'hash mod N': { ...oneCopy, bug: 'hash-mod-n' },
      'hash mod N, one key a message': { ...oneCopy, bug: 'hash-mod-n', maxItemsPerMessage: 1 },
      'a ring': oneCopy,
    },
    keys: ['john', 'bill', 'jane', 'steve', 'kate'],
    operations: [
      { client: 0, atMs: 100, input: { action: 'join', node: 'n4' } },
      { client: 0, atMs: 1_200, input: { action: 'leave', node: 'n2' } },
    ],
    faults: [],
    calmAtMs: 2_000,
    durationMs: 3_000,
    properties: ['no key moves in vain', 'nothing is lost'],
    shows: ({ keys }) => (keys.length === 0 ? 'nothing' : keys.join(' ')),
  }),
  fields: [],
  steps: [
    {
      until: ({ kind, node }) => kind === 'start' && node === 'c1',
      tell: 'The servers n1, n2 and n3 share five keys, which here are names: each server keeps those that stand beside it. A hash says which. It is a number that is computed from the name, and always comes out the same; here kate 4, jane 8, steve 9, john 10, bill 12. Divide it by the number of servers, 3, and look at the remainder: 0 means n1, 1 means n2, 2 means n3. For john, 10 leaves 1, so he is at n2. This is called "hash mod N", where N is the number of servers.',
    },
    {
      ask: 'n4 is to join and take over some of the names. With four servers the hashes are divided by 4: kate 4, jane 8, steve 9, john 10, bill 12. How many of the five names go to another server?',
      answers: [
        { text: 'one', why: 'Divide by 4: kate, 4, leaves 0, so she goes from n2 to n1. Now the others.' },
        {
          text: 'four',
          isRight: true,
          why: '4, 8 and 12 leave 0, which is n1; 9 leaves 1, n2; 10 leaves 2, n3. Only bill is there already.',
        },
        { text: 'none', why: 'The hashes stay, but what is left over changes: kate, 4, now leaves 0 and not 1.' },
      ],
    },
    {
      until: after(700),
      tell: 'kate and jane have gone to n1, steve to n2, john to n3. So names went round among the servers that were there before, and n4, which came to help, has nothing. A key should move only to a server that has just joined, or away from one that leaves. This property, "no key moves in vain", is broken.',
    },
    {
      change: 'Change one thing of the protocol:',
      choices: [
        {
          text: 'the servers send each other one key at a time',
          variant: 'hash mod N, one key a message',
          helps: false,
          why: 'Just as many keys move, in more messages.',
        },
        {
          text: 'servers have places among the hashes too, and a key belongs to the next server',
          variant: 'a ring',
          helps: true,
          until: after(700),
          why: 'Think of a clock with the hours 0 to 15, with n3 at 1, n2 at 9 and n1 at 10. From its hash a name goes on, clockwise, to the first server. So the run began with john at n1, bill at n3, and the others at n2. Then n4 joined, at 7. Only kate, 4, now comes to it first, and has moved.',
        },
      ],
    },
    {
      ask: 'Now n2 leaves, which keeps jane and steve. Which names move?',
      answers: [
        {
          text: 'jane and steve',
          isRight: true,
          why: 'They go on to the next server on the clock, n1 at 10. The others meet the same server as before.',
        },
        { text: 'all five', why: 'Nothing is divided by the number of servers any more.' },
      ],
    },
    {
      until: ({ node, notes }) => node === 'n2' && notes.some(({ event }) => event === 'is removed'),
      tell: 'n2 has given jane and steve to n1, and has left. n3 and n4 keep what they had.',
    },
  ],
  summary:
    'With "hash mod N" the place of every key depends on how many servers there are, so nearly all move when one joins or leaves. On a ring only the keys next to that server move, about one in N. This is called consistent hashing.',
}
