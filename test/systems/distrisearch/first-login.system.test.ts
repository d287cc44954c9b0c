import { expect, test } from 'vitest'
import { petrel } from '../../cli/support/petrel.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { searchProcess } from '../support/search-process.ts'

test('the operator of a standalone node gets a login link with its key', { timeout: 120_000 }, async () => {
  const folder = temporaryFolder()
  const { url, keyFile, ask } = await searchProcess(folder)
  const login = ['client', 'distrisearch', 'login', '--address', new URL(url).host]
  expect(petrel(folder, login).stderr).toContain('--key')
  expect(petrel(folder, [...login, '--key', keyFile])).toMatchObject({
    status: 0,
    stdout: expect.stringContaining(`${url}/#login=`),
  })

  // Behind a published port, the address that clients use is not the node's own URL.
  const alias = `localhost:${new URL(url).port}`
  const { stdout } = petrel(folder, ['client', 'distrisearch', 'login', '--address', alias, '--key', keyFile])
  const [page, link] = stdout.trim().split('/#login=')
  expect(page).toBe(`https://${alias}`)
  const logIn = () => ask('/api/auth/login', { method: 'POST', body: JSON.stringify({ link }) })
  expect((await logIn()).status).toBe(200)
  expect((await logIn()).status).toBe(401)
})
