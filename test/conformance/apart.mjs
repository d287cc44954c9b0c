// A node in a separate process, so that it can be paused. It reports the events that it receives to the test.
import { hostMachine } from '../../dist/runtime/index.js'

const { self, peers, dataDirectory } = JSON.parse(process.argv[2])
const say = (words) => process.send(words)
const words = { datagram: { transport: 'datagram' }, stream: { transport: 'stream' }, local: { transport: 'local' } }

await hostMachine({
  self,
  peers,
  dataDirectory,
  protocol: words,
  machine: () => ({
    start: () => say('start 1') && {},
    onMessage: (_state, _ctx, from, { type, n }) => void say(`${type} ${n} from ${from}`),
    onPeer: (_state, _ctx, peer, status) => void say(`${status} ${peer}`),
  }),
})
process.once('disconnect', () => process.exit())
