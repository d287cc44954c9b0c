import { connect } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Hub } from '../../../service-checks/in-suite/hub/hub.ts'
import { type HubMessage, messageReader } from '../../../service-checks/agent/protocol.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

test('the timeouts of a suite wait while the relay of its store loads', async () => {
  const hub = new Hub()
  const folder = temporaryFolder({})
  const path = join(folder, 'hub')
  await hub.listen(path, () => ({ handle: async () => {}, obstructed: () => {}, receive: () => {} }))
  onTestFinished(async () => void (await hub.close()))

  const types: string[] = []
  const agent = connect(path).setEncoding('utf8')
  const peer = { protocol: 'postgres', isRelayed: true, host: folder, address: join(folder, 'store'), port: 0 }
  agent.write(`${JSON.stringify({ type: 'open', socket: 1, peer })}\n`)
  await new Promise<void>((resolve) =>
    agent.on(
      'data',
      messageReader<HubMessage>(({ type }) => types.push(type) === 2 && resolve()),
    ),
  )
  expect(types.slice(0, 2)).toEqual(['pause', 'resume'])
})
