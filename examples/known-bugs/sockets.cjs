// The calls to packages that use sockets. They talk to peer.cjs.
const { once } = require('node:events')
const { Agent: HttpAgent, get } = require('node:http')
const { text } = require('node:stream/consumers')
const { setTimeout: sleep } = require('node:timers/promises')

const PEER = 'http://peer:3000'

/** Keep-alive probes rule out an innocent reason for a hang: a server that lost power. */
const probing = new HttpAgent({ keepAlive: true })

const download =
  ({ default: fetch }) =>
  async () => {
    const response = await fetch(PEER, { agent: probing, headers: { connection: 'close' } })
    await sleep(200)
    return response.text()
  }

module.exports = {
  'fetch-truncated': download,
  'fetch-split': download,

  async ws(WebSocket) {
    const socket = new WebSocket('ws://peer:3001')
    await once(socket, 'open')
    return async () => socket.send('hello')
  },

  async 'socket-io'({ io }) {
    const socket = io(PEER, { transports: ['websocket'] })
    await once(socket, 'connect')
    return () => socket.emitWithAck('hello')
  },

  agentkeepalive(Agent) {
    const agent = new Agent()
    return async () => text((await once(get(PEER, { agent }), 'response'))[0])
  },
}
