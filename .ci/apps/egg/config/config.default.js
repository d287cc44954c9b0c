module.exports = { keys: 'test-key', security: { csrf: { enable: false } } }
