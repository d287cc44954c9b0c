if (process.env.BROKEN) {
  console.error('no configuration')
  process.exit(1)
}
await fetch('http://store/', { method: 'POST' }).catch(() => process.exit(1))
if (process.env.POLL) setInterval(() => fetch('http://store/').catch(() => {}), 2000)
