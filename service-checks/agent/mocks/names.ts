/** Names a mock that has no name of its own. */
import fs from 'node:fs'
import { basename } from 'node:path'
import { ownFramesOf } from '../frames.ts'

/** Taken before the agent watches reads, or the cache would make a route depend on the whole file. */
const { openSync, readSync, closeSync, fstatSync } = fs

function readText(path: string): string {
  const descriptor = openSync(path, 'r')
  try {
    const bytes = Buffer.alloc(fstatSync(descriptor).size)
    return bytes.toString('utf8', 0, readSync(descriptor, bytes))
  } finally {
    closeSync(descriptor)
  }
}

/** Returns a name such as `mock in orders.sendMail`. An option that ends before the dot covers all mocks of the file. */
export function nameByCaller({ stack = '' }: Error): string {
  const frameText = stack.split('\n').find((text) => ownFramesOf({ stack: text }).length > 0)
  if (frameText === undefined) return 'mock in a package'
  const { file, line } = ownFramesOf({ stack: frameText })[0]!
  const column = Number(/:(\d+)\)?$/.exec(frameText)![1])
  const code = readText(file).split('\n')[line - 1] ?? ''
  const callee = /([A-Za-z_]\w*)(?:\?\.)?\(/.exec(code.slice(column - 1))?.[1]
  const ofFile = `mock in ${basename(file).split('.')[0]}`
  return callee === undefined ? ofFile : `${ofFile}.${callee}`
}
