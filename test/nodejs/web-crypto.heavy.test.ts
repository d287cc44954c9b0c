import { expect, test } from 'vitest'
import { output, projectWithPackages, run, runIn } from './support/programs.ts'

test('jose signs, verifies, encrypts and decrypts with generated keys, and the seed determines the tokens', async () => {
  const source = `
    import * as jose from 'jose'
    for (const alg of ['HS256', 'RS256', 'PS384', 'ES256', 'ES384', 'ES512', 'EdDSA', 'RSA-OAEP-256', 'ECDH-ES', 'A128KW']) {
      const key = await (/^[HA]/.test(alg) ? jose.generateSecret(alg) : jose.generateKeyPair(alg))
      const { privateKey = key, publicKey = key } = key
      const encrypts = /-|KW/.test(alg)
      const token = encrypts
        ? await new jose.EncryptJWT({ sub: 'ada' }).setProtectedHeader({ alg, enc: 'A256GCM' }).encrypt(publicKey)
        : await new jose.SignJWT({ sub: 'ada' }).setProtectedHeader({ alg }).sign(privateKey)
      const { payload } = await (encrypts ? jose.jwtDecrypt(token, privateKey) : jose.jwtVerify(token, publicKey))
      console.log(payload.sub, token)
    }`
  const folder = projectWithPackages({ 'n1.ts': source })
  const first = await runIn(folder, ['n1'])
  expect(first.findings).toEqual([])
  expect(output(first).map((line) => line.split(' ')[0])).toEqual(Array(10).fill('ada'))
  expect(output(await runIn(folder, ['n1']))).toEqual(output(first))
  expect(output(await runIn(folder, ['n1'], { seed: 2 }))[0]).not.toBe(output(first)[0])
})

test('wrong signatures and forbidden uses of a key are rejected', async () => {
  const n1 = `
    const key = await crypto.subtle.importKey('raw', Buffer.from('secret'), { name: 'HMAC', hash: 'SHA-256' }, false, ['verify'])
    console.log(key instanceof CryptoKey, await crypto.subtle.verify('HMAC', key, Buffer.alloc(32), Buffer.from('text')))
    await crypto.subtle.sign('HMAC', key, Buffer.from('text')).catch(({ name }) => console.log(name))`
  expect(output(await run({ n1 }))).toEqual(['true false', 'InvalidAccessError'])
})

test('each node and each restart generates another RSA key', async () => {
  const source = `
    import { generateKeyPair } from 'node:crypto'
    generateKeyPair('rsa', { modulusLength: 512, publicKeyEncoding: { format: 'jwk' } }, (_, { n }) => console.log(n))
    setInterval(() => {}, 1000)`
  const world = await run(
    { n1: source, n2: source },
    { faults: [{ id: 1, kind: 'kill', node: 'n1', atMs: 100, restartAfterMs: 1 }] },
  )
  expect(new Set([...output(world), ...output(world, 'n2')]).size).toBe(3)
})
