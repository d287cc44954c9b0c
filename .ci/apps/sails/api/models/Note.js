module.exports = { attributes: { id: { type: 'number', autoIncrement: true }, name: { type: 'string' } } }
