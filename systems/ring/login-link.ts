import type { NodeId } from '../../sim/machine/machine.ts'
import { readOpenNode } from './node-files.ts'
import type { Layout } from '../cluster/layout.ts'
import type { OpenSystem } from './system.ts'

/** Returns a note listener that prints the login link once the node has joined. */
export function tellLoginLink(
  layout: Layout,
  system: OpenSystem,
  node: NodeId,
  tell: (message: string) => void,
): (event: string) => void {
  if (system.access === undefined) return () => undefined
  const { access, hasJoined } = system
  let isPrinted = false
  return (event) => {
    if (isPrinted || !hasJoined(event)) return
    isPrinted = true
    const { url } = readOpenNode(layout, system, node)
    void access
      .loginLink(layout.keyFile, url)
      .then((link) => tell(`login link (single use, valid for 15 minutes): ${link}`))
  }
}
