import dns from 'node:dns'
import { syncBuiltinESMExports } from 'node:module'
import { expect, onTestFinished, test } from 'vitest'
import { silentLog } from '../../../runtime/log/log.ts'
import { heard, hosted, until } from '../host/support/hosted.ts'

test('a name whose lookup hangs neither delays the start nor gets a second lookup', async () => {
  const { lookup } = dns
  const asked: string[] = []
  dns.lookup = ((name: string, options: dns.LookupAllOptions, answer: () => void) => {
    asked.push(name)
    if (name !== 'dead.test') lookup('127.0.0.1', options, answer)
  }) as typeof lookup
  syncBuiltinESMExports()
  onTestFinished(() => {
    dns.lookup = lookup
    syncBuiltinESMExports()
  })
  const live = await hosted('live')
  const { port } = live.listening.streams[0]!
  const peers = { dead: { host: 'dead.test', port }, live: { host: 'live.test', port } }
  const node = await hosted(
    'a',
    {
      start: (ctx) => ctx.setTimer('send', 0),
      onTimer: (ctx) => {
        for (const to of ['dead', 'live'])
          for (const type of ['stream', 'datagram'] as const) ctx.send(to, { type, n: 1 })
        ctx.setTimer('send', 50)
      },
    },
    { peers, log: silentLog, limits: { handshakeMs: 300, backoffMs: [10, 10] } },
  )
  await until(
    () => heard(live).includes('stream 1 from a') && heard(node).filter((event) => event === 'timer send').length > 25,
  )
  expect(asked.filter((name) => name === 'dead.test')).toHaveLength(1)
})
