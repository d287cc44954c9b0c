/** Requests that few clients send, for the runs in which `dht-kv` serves its routes. */
import { post } from '../../nodes/dht/client-api.ts'
import type { Wish } from '../../nodes/dht/client.ts'
import type { HttpRequest } from '../../nodes/system/http/messages.ts'
import { makeOdd, oddInBody } from '../../nodes/system/testing/odd-requests.ts'
import type { Random } from '../../sim/machine/machine.ts'

/** The shares of the reads and writes that get an odd key and value, and that give way to a probe. */
const ODD_KEY_SHARE = 0.05
const PROBE_SHARE = 0.04

/** None of these changes anything, even with an odd value, so the history need not account for them. */
const PROBES: readonly HttpRequest[] = [
  post('/', { type: 'GET', key: 'apple', context: [['writer', 1]], acceptsStale: true }),
  post('/copies', { key: 'apple' }),
  post('/events', { type: 'REMOVE', nodeId: 'nobody' }),
  post('/events', { type: 'ADD', nodeId: 'nobody', name: 'Dodo', uri: 'nowhere', tokens: [] }),
  { method: 'GET', path: `/items?after=${'0'.repeat(40)}&limit=5&cut=3` },
  { method: 'GET', path: '/events' },
  { method: 'GET', path: '/' },
]

/** Returns a function that now and then makes a client's operation odd. Its odd operations share a key. */
export function oddWishes(random: Random): (wish: Wish) => Wish {
  const key = oddInBody('odd', random)
  return (wish) => {
    if (!('key' in wish)) return wish
    if (random.chance(PROBE_SHARE)) return { action: 'probe', request: drawProbe(random) }
    if (!random.chance(ODD_KEY_SHARE)) return wish
    // The properties tell writes apart by their values, so the unique beginning stays.
    return wish.action === 'put' ? { ...wish, key, value: `${wish.value} ${oddInBody('', random)}` } : { ...wish, key }
  }
}

function drawProbe(random: Random): HttpRequest {
  const request = random.pick(PROBES)
  return random.chance(0.5) ? makeOdd(request, random) : request
}
