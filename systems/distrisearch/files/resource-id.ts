import { type FileName, isOfSystem } from '../../../nodes/distrisearch/files/version.ts'

/** A file's id in URLs, which is the same for all its versions. The length prefix keeps it unambiguous. */
export function resourceId({ node, path }: FileName): string {
  return Buffer.from(`${node.length}:${node}${path}`).toString('base64url')
}

/** Decodes a resource id. Undefined if it is malformed or names a system record. */
export function resourceOf(id: string): FileName | undefined {
  if (!/^[\w-]+$/.test(id)) return undefined
  const [, length, rest = ''] = /^(\d{1,3}):(.*)$/s.exec(Buffer.from(id, 'base64url').toString()) ?? []
  if (length === undefined || Number(length) >= rest.length) return undefined
  const name = { node: rest.slice(0, Number(length)), path: rest.slice(Number(length)) }
  return name.node !== '' && !isOfSystem(name) && resourceId(name) === id ? name : undefined
}

const MAX_PATH_LENGTH = 4_096

/** Returns why a user-supplied path is invalid, or undefined. */
export function pathProblem(path: string): string | undefined {
  if (path === '' || path.length > MAX_PATH_LENGTH) return `a path must have 1 to ${MAX_PATH_LENGTH} characters`
  if (path.includes('\0') || Buffer.from(path).toString() !== path)
    return 'a path must not contain NUL characters or unpaired surrogates'
  const isValid = path.split('/').every((name) => name !== '' && name !== '.' && name !== '..')
  return isValid ? undefined : 'a path must be relative and have no empty, . or .. segments, such as reports/may.pdf'
}
