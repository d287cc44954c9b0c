import { expect, onTestFinished, test, vi } from 'vitest'
import { hostMachine, type HostOptions } from '../../../runtime/host/host-machine.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

async function host(self: string, sends: string | undefined, options: Pick<HostOptions, 'protocol' | 'peers'>) {
  const node = await hostMachine({
    self,
    machine: () => ({ start: (ctx) => sends && ctx.send('n1', { type: sends }), onMessage: () => {} }),
    dataDirectory: temporaryFolder(),
    ...options,
  })
  onTestFinished(async () => void (await node.kill()))
  return node
}

test.each(['datagram', 'stream'] as const)('a node without a log warns of a %s that is not open', async (transport) => {
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const protocol = { propose: { transport } }
  const server = await host('n1', undefined, { protocol })
  await host('c1', 'propose', { protocol, peers: { n1: server.listening.streams[0]! } })
  await expect
    .poll(() => warnings.mock.calls)
    .toEqual([[expect.stringMatching(/^n1 .*propose.*open: true/), { code: 'PETREL_MESSAGE_REFUSED' }]])
})

test('a node without a log warns when it fails', async () => {
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  await (
    await host('c1', 'undeclared', { protocol: {} })
  ).ended
  expect(warnings.mock.calls).toEqual([
    [expect.stringContaining('no message "undeclared"'), { code: 'PETREL_NODE_FAILED' }],
  ])
})
