import { expect, test } from 'vitest'
import { spawnSync } from '../support/child-process.ts'
import { ROOT } from '../support/compiler.ts'

test('haveSameShape still works after V8 has flushed unused bytecode', () => {
  const script = `
    import { haveSameShape } from './dist/nodejs/host/realm/same-shape.js'
    for (let round = 0; round < 10; round++) gc()
    console.log(haveSameShape({ a: 1 }, { b: 1 }), haveSameShape({ a: 1 }, { a: 2 }))`
  const flags = ['--expose-gc', '--stress-flush-code', '--input-type=module']
  const { stdout, stderr } = spawnSync(process.execPath, [...flags, '--eval', script], { cwd: ROOT, encoding: 'utf8' })
  expect({ stdout, stderr }).toEqual({ stdout: 'false true\n', stderr: '' })
})
