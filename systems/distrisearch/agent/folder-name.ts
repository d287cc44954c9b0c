import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeDurably } from '../../../runtime/disk/durable.ts'
import type { Desk } from '../files/desk.ts'
import { listFiles, Unavailable } from '../files/lookup.ts'
import { UPLOADS } from '../files/uploads.ts'
import { knownFilesPath } from './known-files.ts'

/** As many hex digits as a standalone node's name has. */
const SUFFIX_BYTES = 4

function savedNamePath(dataDirectory: string): string {
  return join(dataDirectory, 'folder-name')
}

function savedName(dataDirectory: string): string | undefined {
  const path = savedNamePath(dataDirectory)
  return (existsSync(path) && readFileSync(path, 'utf8')) || undefined
}

/** Whether the node has watched a folder under 0.8 or earlier. Its files are stored under its name, so it keeps that. */
export function keepsEarlierName(dataDirectory: string): boolean {
  return existsSync(knownFilesPath(dataDirectory)) && savedName(dataDirectory) === undefined
}

/**
 * The name under which a node stores its watched files, chosen once. It is the node's name, unless that has files
 * already, which must not be overwritten. Undefined while too few nodes answer.
 */
export async function folderName(
  desk: Pick<Desk, 'ask'>,
  dataDirectory: string,
  nodeName: string,
): Promise<string | undefined> {
  if (keepsEarlierName(dataDirectory)) return nodeName
  const saved = savedName(dataDirectory)
  if (saved !== undefined) return saved
  try {
    const isTaken = nodeName === UPLOADS || (await hasFiles(desk, nodeName))
    const name = isTaken ? `${nodeName}-${randomBytes(SUFFIX_BYTES).toString('hex')}` : nodeName
    writeDurably(savedNamePath(dataDirectory), name)
    return name
  } catch (error) {
    if (error instanceof Unavailable) return undefined
    throw error
  }
}

async function hasFiles(desk: Pick<Desk, 'ask'>, node: string): Promise<boolean> {
  const first = await listFiles(desk, { node, path: '' })[Symbol.asyncIterator]().next()
  return first.done !== true
}
