import { existsSync, mkdirSync, readdirSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Uploads } from '../../../systems/distrisearch/files/uploads.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const UPLOAD = { path: 'a.txt', modifiedMs: 0, sizeBytes: 1 }
const TWO_DAYS_MS = 48 * 3_600_000

/** Uploads that never complete do not use the store. */
const uploadsIn = (folder: string) => new Uploads(folder, undefined as never)

function backdate(path: string): void {
  const writtenAt = new Date(Date.now() - TWO_DAYS_MS)
  utimesSync(path, writtenAt, writtenAt)
}

test('a new upload keeps the folder of one that has not written its files yet', async () => {
  const folder = temporaryFolder()
  const rival = join(folder, 'rival')
  mkdirSync(rival)
  await uploadsIn(folder).begin(UPLOAD)
  expect(existsSync(rival)).toBe(true)
})

test('a new upload removes a folder that has been empty for over a day', async () => {
  const folder = temporaryFolder()
  const abandoned = join(folder, 'abandoned')
  mkdirSync(abandoned)
  backdate(abandoned)
  await uploadsIn(folder).begin(UPLOAD)
  expect(existsSync(abandoned)).toBe(false)
})

test('a new upload removes one that has received nothing for over a day', async () => {
  const folder = temporaryFolder()
  const uploads = uploadsIn(folder)
  const id = await uploads.begin(UPLOAD)
  for (const name of readdirSync(join(folder, id))) backdate(join(folder, id, name))
  await uploads.begin(UPLOAD)
  expect(await uploads.find(id)).toBeUndefined()
})

test('a new upload keeps an old one whose content was written recently', async () => {
  const folder = temporaryFolder()
  const uploads = uploadsIn(folder)
  const id = await uploads.begin(UPLOAD)
  backdate(join(folder, id, 'upload.json'))
  backdate(join(folder, id))
  await uploads.begin(UPLOAD)
  expect(await uploads.find(id)).toMatchObject(UPLOAD)
})

test('uploads can begin while others begin and are removed', async () => {
  const uploads = uploadsIn(temporaryFolder())
  const client = async () => {
    for (let round = 0; round < 25; round++) {
      const id = await uploads.begin(UPLOAD)
      expect(await uploads.find(id)).toMatchObject({ received: 0 })
      await uploads.forget(id)
    }
  }
  await Promise.all(Array.from({ length: 8 }, client))
})
