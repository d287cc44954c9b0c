import { posix } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

// Programs see Linux paths on every host, while Node's conversions follow the host by default.

export function posixPathOf(url: string | URL, options?: { readonly windows?: boolean }): string {
  return fileURLToPath(url, { windows: options?.windows ?? false })
}

export function posixUrlOf(path: string, options?: { readonly windows?: boolean }): URL {
  if (options?.windows === true) return pathToFileURL(path, options)
  const url = pathToFileURL(posix.resolve(path), { windows: false })
  return path.endsWith('/') && !url.href.endsWith('/') ? new URL(`${url.href}/`) : url
}
