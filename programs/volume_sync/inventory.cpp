#include "programs/volume_sync/inventory.hpp"

namespace dockherd::volume_sync {

void write_inventory(RecordWriter& output, const Inventory& inventory) {
  output.write(inventory.type, inventory.link, inventory.metadata, inventory.chunks.size());
  for (const Chunk& chunk : inventory.chunks) output.write(chunk);
  output.write(inventory.entries.size());
  for (const auto& [name, entry] : inventory.entries) {
    output.write(name);
    write_inventory(output, entry);
  }
}

Inventory read_inventory(RecordReader& input) {
  Inventory inventory;
  inventory.type = input.value<mode_t>();
  inventory.link = input.text();
  inventory.metadata = input.value<std::uint64_t>();
  for (auto count = input.value<std::size_t>(); count > 0; --count)
    inventory.chunks.push_back(input.value<Chunk>());
  for (auto count = input.value<std::size_t>(); count > 0; --count) {
    const std::string name = input.text();
    inventory.entries[name] = read_inventory(input);
  }
  return inventory;
}

}  // namespace dockherd::volume_sync
