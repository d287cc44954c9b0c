import { expect, test } from 'vitest'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { dhtKvSystem } from '../../../systems/dht-kv/system.ts'
import { RingOperator } from '../../../systems/ring/ring-operator.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const [STAYING, RESTARTING] = ['http://a:1', 'http://b:1']

test.each([
  ['was restarting when the command began', 'down', 1],
  ['has joined again after it left', 'up', 2],
])('a removal asks a node to leave that %s', async (_name, firstPhase, neededShutdowns) => {
  let phase = firstPhase
  let shutdowns = 0
  const ring = async (given: unknown, { method }: { method?: string } = {}) => {
    const { origin, pathname } = new URL(String(given))
    if (origin === RESTARTING && phase !== 'up') throw new TypeError('fetch failed')
    const uris = phase === 'left' ? [STAYING] : [STAYING, RESTARTING]
    const members = uris.map((uri) => ({ type: 'ADD', uri, nodeId: uri, name: uri, isSelf: uri === origin }))
    if (method !== 'POST') return Response.json(pathname === '/ring' ? { members } : members)
    const isShutdown = pathname === '/shutdown'
    phase = isShutdown && ++shutdowns === neededShutdowns ? 'left' : 'up'
    return isShutdown ? Response.json({}) : Response.json({ error: 'it is alive' }, { status: 400 })
  }
  const place = { layout: layoutOf(temporaryFolder()), contact: STAYING, isOfDirectory: false }
  const operator = new RingOperator({
    ...place,
    system: dhtKvSystem,
    fetch: ring,
    patienceMs: 20_000,
    say: () => {},
  } as never)
  expect(await operator.remove(RESTARTING)).toMatchObject({ outcome: 'yes' })
})
