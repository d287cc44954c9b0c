import { setMaxListeners } from 'node:events'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { FileAnswer, FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import { FileStore, PIECE_BYTES } from '../../../systems/distrisearch/files/file-store.ts'
import { NotStored } from '../../../systems/distrisearch/files/not-stored.ts'
import { patience, whileClientWaits } from '../../../systems/distrisearch/files/patience.ts'
import { Dropped } from '../../../systems/cluster/queue.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const LANE_WIDTH = 16
const EXTRACTOR = { extract: async () => ({ text: '' }) } as never

/** A store whose ring answers nothing until it is resumed. */
function stalledStore() {
  const asked: string[] = []
  let resume!: () => void
  const resumed = new Promise<void>((resolve) => (resume = resolve))
  const ask = async (request: FileRequest): Promise<FileAnswer> => {
    if (request.type === 'STORE FILE') asked.push(request.file.path)
    await resumed
    return { status: 200 }
  }
  const store = new FileStore({ ask }, EXTRACTOR, silentLog)
  const remove = (path: string, hungUp?: AbortSignal, consistency?: 'eventual') =>
    whileClientWaits(10_000, hungUp, (deadline) =>
      store.remove({ node: 'uploads', path }, 0, deadline, { consistency }),
    )
  return { asked, resume, remove }
}

test.each([
  ['writes of other files', Array.from({ length: LANE_WIDTH }, (_, index) => `other-${index}`)],
  ['a write of the same file', ['late']],
])('a write that waits behind %s is dropped when its client hangs up', async (_, earlier) => {
  const { asked, resume, remove } = stalledStore()
  const client = new AbortController()
  setMaxListeners(0, client.signal)
  const running = earlier.map((path) => remove(path, client.signal))
  await setImmediate()
  const late = remove('late', client.signal)
  const patient = remove('patient')
  await setImmediate()
  client.abort()
  await expect(late).rejects.toThrow(Dropped)
  resume()
  await Promise.all([...running, patient])
  expect(asked).toEqual([...earlier, 'patient'])
})

test('a write that need not wait, and an eventual one, take effect although the client has hung up', async () => {
  const { asked, resume, remove } = stalledStore()
  const first = remove('a', AbortSignal.abort())
  await remove('a', AbortSignal.abort(), 'eventual')
  resume()
  await first
  await expect.poll(() => asked).toEqual(['a', 'a'])
})

test('a waiting write is dropped when its time is over, which starts again with each stored part', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const { remove } = stalledStore()
  void remove('a')
  const late = remove('a').catch((error: unknown) => error)
  await vi.advanceTimersByTimeAsync(10_000)
  expect(await late).toBeInstanceOf(Dropped)

  await whileClientWaits(10_000, undefined, async ({ signal, onProgress }) => {
    vi.advanceTimersByTime(9_000)
    onProgress!()
    vi.advanceTimersByTime(9_000)
    expect(signal!.aborted).toBe(false)
  })
})

test('a file is not stored if a chunk fails while the next one is read', async () => {
  const absolutePath = join(temporaryFolder({ large: 'x'.repeat(2 * PIECE_BYTES) }), 'large')
  const ask = vi
    .fn<() => Promise<FileAnswer>>()
    .mockResolvedValueOnce({ status: 413 })
    .mockResolvedValue({ status: 200 })
  const store = new FileStore({ ask }, EXTRACTOR, silentLog)
  const storing = store.store({ node: 'uploads', path: 'large' }, { absolutePath, modifiedMs: 0 }, patience(10_000))
  await expect(storing).rejects.toThrow(NotStored)
})
