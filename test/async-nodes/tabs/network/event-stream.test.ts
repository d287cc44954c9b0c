import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { EventStreamParser } from '../../../../async-nodes/browser/network/event-stream.ts'

function parse(parts) {
  const parser = new EventStreamParser('')
  return [parts.flatMap((part) => [...parser.read(part)]), parser.lastEventId, parser.retryMs]
}

test('a stream gives the same events wherever it is split', async () => {
  const piece = fc.oneof(
    fc.constantFrom('data', 'id', 'event', 'retry', ':', ' ', '7', '\n', '\r', '\r\n', 'é€'),
    fc.string(),
  )
  const property = fc.property(fc.array(piece, { size: 'medium' }), fc.nat(), (pieces, position) => {
    const bytes = new TextEncoder().encode(pieces.join(''))
    const at = position % (bytes.length + 1)
    expect(parse([bytes.subarray(0, at), bytes.subarray(at)])).toEqual(parse([bytes]))
  })
  await fc.assert(property, { seed: 1, numRuns: 500 })
})
