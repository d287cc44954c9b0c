import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { FileAnswer, FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import { Records } from '../../../systems/distrisearch/access/records.ts'
import { ENDING } from '../../../systems/distrisearch/files/desk.ts'
import { FileStore } from '../../../systems/distrisearch/files/file-store.ts'
import { patience } from '../../../systems/distrisearch/files/patience.ts'
import { searchOf } from '../../../systems/distrisearch/http/search-query.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const NAME = { node: 'uploads', path: 'a.txt' }
const EXTRACTOR = { extract: async () => ({ text: '' }) } as never
const ANY = { precondition: () => undefined }
const NO_EFFECT: FileAnswer = { status: 503, message: 'too few replicas answer' }
const OPEN: FileAnswer = { ...NO_EFFECT, mayTakeEffect: true }
const FULL: FileAnswer = { status: 507, message: 'a node is full' }

/** A ring that gives these answers to the requests of each type, and then succeeds. */
function ringWith(script: Partial<Record<FileRequest['type'], FileAnswer[]>>) {
  const requests: FileRequest[] = []
  const ask = async (request: FileRequest): Promise<FileAnswer> => {
    requests.push(request)
    const answer = script[request.type]?.shift()
    if (request.type !== 'FIND CLAIMS' || answer !== undefined) return answer ?? { status: 200 }
    const [file] = requests.flatMap((one) => (one.type === 'STORE FILE' ? [one.file] : [])).slice(-1)
    return { status: 200, claims: [], ...(file && { file: { revision: 1, ...file } }) }
  }
  return { ask, requests, store: new FileStore({ ask }, EXTRACTOR, silentLog) }
}

const source = () => ({ absolutePath: join(temporaryFolder({ 'a.txt': 'a' }), 'a.txt'), modifiedMs: 0 })

test.each([
  ['a chunk may be stored', { 'STORE PIECE': [OPEN] }, 503],
  ['a claim may be stored', { 'STORE CLAIM': [OPEN] }, 503],
  ['the version was refused', { 'STORE FILE': [NO_EFFECT] }, 503],
  ['the version may be stored', { 'STORE FILE': [OPEN] }, 504],
  ['the version is stored but cannot be confirmed', { 'FIND CLAIMS': [{ status: 200 } as const, NO_EFFECT] }, 504],
])('an upload fails with 503 only if it had no effect: %s', async (_, script, status) => {
  await expect(ringWith(script).store.store(NAME, source(), patience(0), ANY)).rejects.toMatchObject({ status })
})

test.each([
  ['a chunk was refused', { 'STORE PIECE': [FULL] }, 507, true],
  ['its record was refused', { 'STORE FILE': [FULL] }, 507, true],
  ['its record may be stored', { 'STORE FILE': [OPEN, FULL] }, 504, false],
])('an upload to a full ring frees its chunks only if it had no effect: %s', async (_, script, status, isFreed) => {
  const { store, requests } = ringWith(script)
  await expect(store.store(NAME, source(), patience(60_000), ANY)).rejects.toMatchObject({ status })
  const stored = requests.flatMap((request) => (request.type === 'STORE PIECE' ? [request.hash] : []))
  const dropped = requests.flatMap((request) => (request.type === 'DROP PIECES' ? request.hashes : []))
  expect(dropped).toEqual(isFreed ? stored : [])
})

test('a write whose first attempt may take effect is not reported by its last attempt alone', async () => {
  const { store } = ringWith({ 'STORE FILE': [OPEN, { status: 409, claims: [] }] })
  await expect(store.remove(NAME, 0, patience(60_000), ANY)).rejects.toMatchObject({ status: 504 })
})

test('a strong write that only a quorum has, and an interrupted change of an account, get 504', async () => {
  const { store } = ringWith({ 'FIND FILE': [ENDING] })
  const strong = store.remove(NAME, 0, patience(0), { ...ANY, consistency: 'strong' })
  await expect(strong).rejects.toMatchObject({ status: 504 })
  const records = new Records(ringWith({ 'STORE FILE': [ENDING] }))
  await expect(records.change('accounts/ada', () => 'ada')).rejects.toMatchObject({ status: 504 })
})

test('a version that may have been replaced is never stored again with its deleted chunks', async () => {
  const later = { ...NAME, revision: 2, upload: 'other', content: null }
  const { store, requests } = ringWith({ 'STORE FILE': [OPEN, { status: 409, file: later, claims: [] }] })
  const { file } = await store.store(NAME, source(), patience(60_000))
  const chunks = requests.flatMap((request) => (request.type === 'STORE PIECE' ? [request.upload] : []))
  expect(chunks).toEqual([expect.not.stringMatching(file.upload), file.upload])
})

test('a claim whose writer has stopped blocks nobody', async () => {
  const claims = [{ revision: 7, upload: 'stopped', follows: null }]
  const { store } = ringWith({ 'FIND CLAIMS': Array.from({ length: 11 }, () => ({ status: 200, claims })) })
  expect(await store.remove(NAME, 0, patience(0), ANY)).toMatchObject({ revision: 8 })
})

test('a search asks a quorum unless it accepts stale data', () => {
  expect(searchOf({ q: 'gull' })).toMatchObject({ isThorough: true })
  expect(searchOf({ q: 'gull', consistency: 'eventual' })).toMatchObject({ isThorough: false })
})
