const argon2 = require('@node-rs/argon2')
require('./serve.cjs')(async () => {
  const hash = await argon2.hash('word')
  return `${await argon2.verify(hash, 'word')} ${hash}`
})
