import type { Lesson } from '../../explore/session/lesson.ts'
import { raftCluster } from './clusters/raft-cluster.ts'
import { raftEventWords } from './clusters/raft-words.ts'

interface Voter {
  readonly role: string
  readonly term: number
  readonly votedFor: string | null
}

const waiting = (minMs: number, maxMs: number) => () => ({
  electionTimeoutMs: [minMs, maxMs] as const,
  preVote: false,
})

export const lesson: Lesson = {
  title: 'Split vote',
  about: 'a Raft election that never ends',
  reference:
    'Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)" (2014), section 5.2',
  ...raftCluster({
    name: 'split-vote',
    about: 'three servers that look for a leader',
    servers: 3,
    clients: 0,
    variants: {
      'all wait 150 ms': waiting(150, 150),
      'all wait 300 ms': waiting(300, 300),
      'each waits 150 to 300 ms, at random': waiting(150, 300),
      'all wait 150 ms, pre-vote': () => ({ electionTimeoutMs: [150, 150], preVote: true }),
    },
    operations: [],
    faults: [],
    calmAtMs: 1_500,
    durationMs: 2_500,
  }),
  nodeWords: ({ role, term, votedFor }: Voter) => [
    `${role}, term ${term}`,
    votedFor === null ? 'has not voted' : `voted for ${votedFor}`,
  ],
  areWordsBeside: true,
  eventWords: raftEventWords,
  propertyLabels: { 'a leader is known to a majority': 'leader is known' },
  steps: [
    {
      until: ({ kind, node }) => kind === 'start' && node === 'n3',
      tell: 'Raft divides time into numbered terms, each with at most one leader. Servers start as followers, and expect heartbeats: periodic messages that show the leader is alive. A follower that gets none within its election timeout starts an election. Here every timeout is exactly 150 ms.',
    },
    {
      until: ({ kind, label }) => kind === 'timer' && label === 'election',
      tell: 'n1 times out and becomes a candidate: it starts term 1, votes for itself and sends RequestVote to the others. Each server has one vote per term, and a majority wins. Look at the pending timers of n2 and n3.',
    },
    {
      ask: 'Who wins term 1?',
      answers: [
        {
          text: 'n1, because it asked first',
          why: 'By the time its request arrives, the others have voted for themselves.',
        },
        {
          text: 'n3, because the highest ID breaks a tie',
          why: 'Raft has no tie-break. A candidate needs a majority.',
        },
        {
          text: 'Nobody',
          isRight: true,
          why: 'All three time out together and vote for themselves. Each has one vote and needs two.',
        },
      ],
    },
    {
      until: ({ kind, label, body }) =>
        kind === 'deliver' && label === 'RequestVoteReply' && (body as { granted?: boolean }).granted === false,
      tell: 'n2 refuses n1 its vote, and so does n3. This is a split vote, and it repeats every 150 ms. Safety (nothing bad ever happens) holds, because no term has two leaders. Liveness (something good eventually happens) does not.',
    },
    {
      change: 'Which change gets a leader elected?',
      choices: [
        {
          text: 'Double the timeout, so that votes have more time to arrive',
          variant: 'all wait 300 ms',
          helps: false,
          why: 'The votes were not late. The servers still time out together.',
        },
        {
          text: 'Ask the others whether they would vote before starting an election',
          variant: 'all wait 150 ms, pre-vote',
          helps: false,
          why: 'This is called pre-vote. All three ask at once, all hear yes, and the real vote splits again.',
        },
        {
          text: 'Pick each timeout at random from 150 to 300 ms',
          variant: 'each waits 150 to 300 ms, at random',
          helps: true,
          until: ({ node, notes }) => node === 'n3' && notes.some(({ event }) => event === 'became leader'),
          why: 'Usually one server now times out well before another. Here n3 asks first, while n2 is still a follower, and wins with two of three votes.',
        },
      ],
    },
  ],
  summary:
    'Raft breaks the symmetry between servers with randomized election timeouts. A split vote is still possible, but unlikely to repeat. Timing affects only the liveness of elections, never their safety.',
}
