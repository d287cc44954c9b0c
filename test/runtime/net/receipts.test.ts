import { afterEach, expect, test, vi } from 'vitest'
import { FRAME_HEADER_BYTES } from '../../../runtime/net/frames.ts'
import { Receipts } from '../../../runtime/net/streams/receipts.ts'

const contentOf = (receipts: Receipts) => receipts.take().subarray(FRAME_HEADER_BYTES)

afterEach(() => void vi.useRealTimers())

test('a receipt that no reply has carried is sent by itself', () => {
  vi.useFakeTimers()
  const sender = new Receipts(() => {})
  const receiver: Receipts = new Receipts(() => sender.heard(contentOf(receiver)))
  receiver.heard(contentOf(sender))
  sender.sent()
  sender.sent()
  receiver.received()
  expect(sender.outstanding).toBe(2)
  vi.runAllTimers()
  expect(sender.outstanding).toBe(1)
})
