#include "core/control/reconfigure/config_file.h"

#include <absl/strings/match.h>
#include <fcntl.h>
#include <sys/file.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <filesystem>

#include "core/base/disk/replace_file.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/reconfigure/instance_ports.h"
#include "core/control/reconfigure/member_edits.h"
#include "core/control/reconfigure/scaled_readers.h"

namespace sixfold::control {
namespace {

using Lines = std::vector<std::string>;
using Fields = std::vector<std::pair<std::string, std::string>>;

Lines SplitLines(std::string_view text) {
  Lines lines;
  for (size_t from = 0; from <= text.size();) {
    const size_t end = std::min(text.find('\n', from), text.size());
    lines.emplace_back(text.substr(from, end - from));
    from = end + 1;
  }
  return lines;
}

std::string Joined(const Lines& lines) { return fmt::format("{}", fmt::join(lines, "\n")); }

size_t IndentOf(const std::string& line) {
  return std::min(line.find_first_not_of(" \t\r"), line.size());
}

/// Returns true if the line contains more than whitespace and a comment.
bool HasContent(const std::string& line) {
  const size_t at = IndentOf(line);
  return at < line.size() && line[at] != '#';
}

/// Returns the comment at the end of a line with the spaces before it, or an empty string. A "#"
/// inside quotes does not start a comment.
std::string CommentOf(const std::string& line) {
  char quote = 0;
  for (size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (quote == '"' && c == '\\') {
      ++i;
    } else if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '"' || c == '\'') {
      quote = c;
    } else if (c == '#' && i > 0 && line[i - 1] == ' ') {
      return line.substr(line.find_last_not_of(' ', i - 1) + 1);
    }
  }
  return "";
}

std::string QuotedYaml(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (static_cast<unsigned char>(c) < ' ') {
      quoted += fmt::format("\\x{:02x}", static_cast<int>(c));
      continue;
    }
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + '"';
}

/// Returns true if YAML could read the unquoted text as a number, a Boolean or null.
bool NeedsQuotes(const std::string& text) {
  constexpr std::string_view kWords[] = {"true", "false", "yes", "no", "on", "off", "null"};
  return !std::isalpha(static_cast<unsigned char>(text[0])) ||
         std::find(std::begin(kWords), std::end(kWords), text) != std::end(kWords);
}

std::string ScalarText(const YAML::Node& node) {
  const std::string& text = node.Scalar();
  const auto plain = [](unsigned char c) {
    return std::isalnum(c) || c == '-' || c == '_' || c == '.';
  };
  const bool word = !text.empty() && std::all_of(text.begin(), text.end(), plain);
  const bool was_quoted = node.Tag() == "!";
  const bool reads_as_null = text == "null" || text == "Null" || text == "NULL";
  return word && !reads_as_null && !(was_quoted && NeedsQuotes(text)) ? text : QuotedYaml(text);
}

/// Returns the node in YAML's flow style, on one line.
std::string FlowText(const YAML::Node& node) {
  std::vector<std::string> parts;
  if (node.IsSequence()) {
    for (const YAML::Node& entry : node) parts.push_back(FlowText(entry));
    return fmt::format("[{}]", fmt::join(parts, ", "));
  }
  if (node.IsMap()) {
    for (const auto& entry : node)
      parts.push_back(fmt::format("{}: {}", ScalarText(entry.first), FlowText(entry.second)));
    return fmt::format("{{{}}}", fmt::join(parts, ", "));
  }
  return node.IsNull() ? "" : ScalarText(node);
}

std::string EntryText(const Fields& fields) {
  std::vector<std::string> parts;
  for (const auto& [key, value] : fields) parts.push_back(fmt::format("{}: {}", key, value));
  return fmt::format("{{{}}}", fmt::join(parts, ", "));
}

/// Holds the line range of one entry and the column of its dash.
struct Extent {
  size_t first = 0;
  size_t end = 0;  // One past its last line with content.
  size_t indent = 0;
};

/// Returns the extent that consists of line `first` and the lines after it that are indented by
/// more than `indent`.
Extent ExtentFrom(const Lines& lines, size_t first, size_t indent) {
  Extent extent{first, first + 1, indent};
  for (size_t i = extent.end; i < lines.size(); ++i) {
    if (!HasContent(lines[i])) continue;
    if (IndentOf(lines[i]) <= indent) break;
    extent.end = i + 1;
  }
  return extent;
}

/// Returns the extent of a key of a block-style mapping and its value. The dashes of a list may be
/// in the column of its key.
Extent ExtentOfKey(const Lines& lines, const YAML::Node& key) {
  const auto column = static_cast<size_t>(key.Mark().column);
  Extent extent = ExtentFrom(lines, static_cast<size_t>(key.Mark().line), column);
  for (size_t i = extent.end; i < lines.size(); i = std::max(i + 1, extent.end)) {
    if (!HasContent(lines[i])) continue;
    const bool is_entry = IndentOf(lines[i]) == column && lines[i][column] == '-' &&
                          lines[i].find_first_not_of(" \r", column + 1) != column + 1;
    if (!is_entry) break;
    extent.end = ExtentFrom(lines, i, column).end;
  }
  return extent;
}

StatusOr<Extent> ExtentOf(const Lines& lines, const YAML::Node& entry, std::string_view list) {
  const auto mark = entry.Mark();
  const size_t first = mark.line < 0 ? lines.size() : static_cast<size_t>(mark.line);
  const size_t indent = first < lines.size() ? IndentOf(lines[first]) : 0;
  const bool own_line =
      first < lines.size() && indent < lines[first].size() && lines[first][indent] == '-' &&
      lines[first].find_first_not_of(' ', indent + 1) == static_cast<size_t>(mark.column);
  if (!own_line)
    return FailedPrecondition(
        "line {}: cannot edit {} because it is not written with one entry per line (\"- "
        "{{...}}\"). Edit the file manually, "
        "then run `sixfoldctl apply`",
        first + 1, list);
  return ExtentFrom(lines, first, indent);
}

void SetFields(const Fields& values, Fields* fields) {
  for (const auto& [key, value] : values) {
    const auto found = std::find_if(fields->begin(), fields->end(),
                                    [&key = key](const auto& field) { return field.first == key; });
    if (value.empty()) {
      if (found != fields->end()) fields->erase(found);
      continue;
    }
    const std::string text = FlowText(YAML::Load(value));
    if (found != fields->end())
      found->second = text;
    else
      fields->emplace_back(key, text);
  }
}

const char* NameKeyOf(std::string_view list) {
  return list == "endpoints" || list == "azs" || list == "hosts" ? "name" : "id";
}

/// Returns the entry with the given name, or a null node if there is none.
YAML::Node FindEntry(const YAML::Node& list, const char* name_key, const std::string& name) {
  YAML::Node found;
  for (const YAML::Node& each : list)
    if (each[name_key] && each[name_key].Scalar() == name) found.reset(each);
  return found;
}

/// Replaces the key `key` of a block-style mapping, and its value, with the key and `value`, and
/// returns the extent of the result.
Extent RewriteListKey(const YAML::Node& owner, const std::string& key, std::string_view value,
                      Lines* lines) {
  for (const auto& field : owner) {
    if (field.first.Scalar() != key) continue;
    const auto mark = field.first.Mark();
    const Extent old =
        ExtentFrom(*lines, static_cast<size_t>(mark.line), static_cast<size_t>(mark.column));
    std::string& line = (*lines)[old.first];
    line = fmt::format("{}{}:{}{}", line.substr(0, old.indent), key, value, CommentOf(line));
    lines->erase(lines->begin() + static_cast<ptrdiff_t>(old.first) + 1,
                 lines->begin() + static_cast<ptrdiff_t>(old.end));
    return {old.first, old.first + 1, old.indent};
  }
  return {};
}

/// Returns the place after which a new entry of a list is inserted. An empty list is converted to
/// block style first.
StatusOr<Extent> EndOfList(const YAML::Node& cluster, const std::string& key, Lines* lines) {
  const YAML::Node list = cluster[key];
  if (list.size() != 0) return ExtentOf(*lines, list[list.size() - 1], key);
  if (cluster.Style() == YAML::EmitterStyle::Flow)
    return FailedPrecondition(
        "the cluster is written as a single {{...}} mapping, which cannot be edited. Change its {} "
        "manually, then run `sixfoldctl apply`",
        key);
  Extent extent = RewriteListKey(cluster, key, "", lines);
  extent.indent += 2;
  return extent;
}

StatusOr<std::string> EditedList(std::string_view text, const ConfigEdit& edit) {
  const YAML::Node root = YAML::Load(std::string(text));
  const YAML::Node cluster = FindEntry(root["clusters"], "id", edit.cluster);
  const YAML::Node list = cluster[edit.list];
  if (!list || !list.IsSequence())
    return NotFound("there is no list of {} for cluster {}", edit.list, edit.cluster);

  const std::string name_key = NameKeyOf(edit.list);
  const YAML::Node entry = FindEntry(list, NameKeyOf(edit.list), edit.name);
  const bool exists = !entry.IsNull();

  Lines lines = SplitLines(text);
  if (edit.action == ConfigEdit::Action::kRemove) {
    if (!exists) return std::string(text);
    if (list.size() == 1 && edit.list != "instances")
      return FailedPrecondition("cannot remove {}: it is the last entry in {}", edit.name,
                                edit.list);
    ASSIGN_OR_RETURN(const Extent extent, ExtentOf(lines, entry, edit.list));
    lines.erase(lines.begin() + static_cast<ptrdiff_t>(extent.first),
                lines.begin() + static_cast<ptrdiff_t>(extent.end));
    if (list.size() == 1) RewriteListKey(cluster, edit.list, " []", &lines);
    return Joined(lines);
  }

  Fields fields = {{name_key, edit.name}};
  if (edit.action == ConfigEdit::Action::kAdd) {
    SetFields(edit.values, &fields);
    if (exists) {
      Fields now;
      for (const auto& field : entry)
        now.emplace_back(field.first.Scalar(), FlowText(field.second));
      if (std::is_permutation(now.begin(), now.end(), fields.begin(), fields.end()))
        return std::string(text);
      return AlreadyExists("{} already exists in {}", edit.name, edit.list);
    }
    ASSIGN_OR_RETURN(const Extent last, EndOfList(cluster, edit.list, &lines));
    lines.insert(lines.begin() + static_cast<ptrdiff_t>(last.end),
                 std::string(last.indent, ' ') + "- " + EntryText(fields));
    return Joined(lines);
  }

  if (!exists) return NotFound("there is no {} in {}", edit.name, edit.list);
  fields.clear();
  for (const auto& field : entry) fields.emplace_back(field.first.Scalar(), FlowText(field.second));
  const Fields before = fields;
  SetFields(edit.values, &fields);
  if (fields == before) return std::string(text);
  ASSIGN_OR_RETURN(const Extent extent, ExtentOf(lines, entry, edit.list));
  const std::string comment =
      extent.end == extent.first + 1 ? CommentOf(lines[extent.first]) : std::string();
  lines.erase(lines.begin() + static_cast<ptrdiff_t>(extent.first) + 1,
              lines.begin() + static_cast<ptrdiff_t>(extent.end));
  lines[extent.first] = std::string(extent.indent, ' ') + "- " + EntryText(fields) + comment;
  return Joined(lines);
}

struct Position {
  size_t line = 0;
  size_t column = 0;
};

/// Returns the position just after the "}" that closes the "{" at `from`.
StatusOr<Position> EndOfFlow(const Lines& lines, Position from) {
  int depth = 0;
  char quote = 0, before = 0;  // `before` is the last character other than a space.
  for (Position at = from; at.line < lines.size(); ++at.line, at.column = 0) {
    const std::string& line = lines[at.line];
    for (; at.column < line.size(); ++at.column) {
      const char c = line[at.column];
      if (quote != 0) {
        const bool doubled = line.compare(at.column, 2, "''") == 0;
        if (quote == '"' ? c == '\\' : doubled)
          ++at.column;
        else if (c == quote)
          quote = 0;
      } else if (c == '#' && at.column > 0 && line[at.column - 1] == ' ') {
        break;
      } else if (c == '{') {
        ++depth;
      } else if (c == '}') {
        if (--depth == 0) return Position{at.line, at.column + 1};
      } else if ((c == '"' || c == '\'') && std::string_view("{[,:").find(before) != line.npos) {
        quote = c;  // In any other position a quote is part of a plain scalar.
      }
      if (c != ' ') before = c;
    }
  }
  return FailedPrecondition(
      "line {}: cannot find the end of this {{...}} mapping. Edit the file manually",
      from.line + 1);
}

/// Returns the mapping in flow style with `name` set to `value` (YAML text), or without `name` if
/// `value` is empty.
std::string FlowWith(const YAML::Node& mapping, const std::string& name, const std::string& value) {
  Fields fields;
  if (mapping && mapping.IsMap())
    for (const auto& field : mapping)
      fields.emplace_back(ScalarText(field.first), FlowText(field.second));
  SetFields({{ScalarText(YAML::Node(name)), value}}, &fields);
  return EntryText(fields);
}

/// Sets or removes a key in a flow-style mapping, such as {a: 1, b: 2}.
Status SetInFlow(const YAML::Node& mapping, const std::string& name, const std::string& value,
                 Lines* lines) {
  const Position from{static_cast<size_t>(mapping.Mark().line),
                      static_cast<size_t>(mapping.Mark().column)};
  ASSIGN_OR_RETURN(const Position end, EndOfFlow(*lines, from));
  const std::string rest = (*lines)[end.line].substr(end.column);
  (*lines)[from.line] =
      (*lines)[from.line].substr(0, from.column) + FlowWith(mapping, name, value) + rest;
  lines->erase(lines->begin() + static_cast<ptrdiff_t>(from.line) + 1,
               lines->begin() + static_cast<ptrdiff_t>(end.line) + 1);
  return OkStatus();
}

/// Sets or removes a key in a block-style mapping, which has one key per line.
void SetInBlock(const YAML::Node& mapping, const std::string& name, const std::string& value,
                Lines* lines) {
  const std::string entry = fmt::format("{}: {}", ScalarText(YAML::Node(name)),
                                        value.empty() ? "" : FlowText(YAML::Load(value)));
  Extent last;
  for (const auto& field : mapping) {
    last = ExtentOfKey(*lines, field.first);
    if (field.first.Scalar() != name) continue;
    std::string& line = (*lines)[last.first];
    if (!value.empty()) line = line.substr(0, last.indent) + entry + CommentOf(line);
    lines->erase(lines->begin() + static_cast<ptrdiff_t>(last.first) + (value.empty() ? 0 : 1),
                 lines->begin() + static_cast<ptrdiff_t>(last.end));
    return;
  }
  if (!value.empty())
    lines->insert(lines->begin() + static_cast<ptrdiff_t>(last.end),
                  std::string(last.indent, ' ') + entry);
}

/// Moves the "- " of a list entry to its second key if `removed_key` is its first key.
void MoveDashToNextKey(const YAML::Node& entry, const std::string& removed_key, Lines* lines) {
  auto field = entry.begin();
  if (entry.size() < 2 || field->first.Scalar() != removed_key) return;
  const auto from = field->first.Mark();
  ++field;
  const auto to = field->first.Mark();
  const std::string dash =
      (*lines)[static_cast<size_t>(from.line)].substr(0, static_cast<size_t>(from.column));
  (*lines)[static_cast<size_t>(to.line)].replace(0, static_cast<size_t>(to.column), dash);
}

/// Removes the line of a mapping that has become empty, unless the line has a comment.
void DropKey(const YAML::Node& owner, const std::string& key, Lines* lines) {
  for (const auto& field : owner) {
    const auto line = static_cast<size_t>(field.first.Mark().line);
    if (field.first.Scalar() != key || !CommentOf((*lines)[line]).empty()) continue;
    lines->erase(lines->begin() + static_cast<ptrdiff_t>(line));
  }
}

/// Adds the first key to a mapping that is missing or empty, in block style.
Status BeginBlock(const YAML::Node& owner, const ConfigEdit& edit, const std::string& name,
                  const std::string& value, Lines* lines) {
  const auto indent = static_cast<size_t>(owner.begin()->first.Mark().column);
  ASSIGN_OR_RETURN(const Extent extent,
                   ExtentOf(*lines, owner, edit.list.empty() ? "clusters" : edit.list));
  size_t at = extent.end;
  std::string comment;
  for (const auto& field : owner) {
    if (field.first.Scalar() != edit.mapping) continue;  // A match is a key without a value.
    at = static_cast<size_t>(field.first.Mark().line);
    comment = CommentOf((*lines)[at]);
    lines->erase(lines->begin() + static_cast<ptrdiff_t>(at));
  }
  const Lines block = {std::string(indent, ' ') + edit.mapping + ":" + comment,
                       fmt::format("{}{}: {}", std::string(indent + 2, ' '),
                                   ScalarText(YAML::Node(name)), FlowText(YAML::Load(value)))};
  lines->insert(lines->begin() + static_cast<ptrdiff_t>(at), block.begin(), block.end());
  return OkStatus();
}

/// Returns `text` with `name` set to `value` in the mapping `edit.mapping`. An empty `value`
/// removes the name.
StatusOr<std::string> WithName(const std::string& text, const ConfigEdit& edit,
                               const std::string& name, const std::string& value) {
  const YAML::Node root = YAML::Load(text);
  const YAML::Node cluster = FindEntry(root["clusters"], "id", edit.cluster);
  const YAML::Node owner = edit.list.empty() || cluster.IsNull()
                               ? cluster
                               : FindEntry(cluster[edit.list], NameKeyOf(edit.list), edit.name);
  if (owner.IsNull())
    return NotFound("there is no {} in {}", edit.list.empty() ? edit.cluster : edit.name,
                    edit.list.empty() ? "clusters" : edit.list);
  const YAML::Node mapping = owner[edit.mapping];
  const bool exists = mapping && mapping.IsMap();
  const bool has = exists && mapping[name];
  if (value.empty() && !has) return text;
  if (has && !value.empty() && FlowText(mapping[name]) == FlowText(YAML::Load(value))) return text;
  const bool last = value.empty() && mapping.size() == 1;
  const ConfigEdit rewrite_entry{ConfigEdit::Action::kChange,
                                 edit.cluster,
                                 edit.list,
                                 edit.name,
                                 {{edit.mapping, last ? "" : FlowWith(mapping, name, value)}}};
  const bool one_line = owner.Style() == YAML::EmitterStyle::Flow && !edit.list.empty();
  if (one_line && (last || !exists)) return EditedList(text, rewrite_entry);
  Lines lines = SplitLines(text);
  if (exists && mapping.Style() == YAML::EmitterStyle::Flow) {
    RETURN_IF_ERROR(SetInFlow(mapping, name, value, &lines));
  } else if (exists) {
    SetInBlock(mapping, name, value, &lines);
    if (last) DropKey(owner, edit.mapping, &lines);
  } else if (owner.Style() == YAML::EmitterStyle::Flow) {
    return FailedPrecondition(
        "cluster {} is written as a single {{...}} mapping, which cannot be edited. Change its {} "
        "manually, then run `sixfoldctl apply`",
        edit.cluster, edit.mapping);
  } else {
    RETURN_IF_ERROR(BeginBlock(owner, edit, name, value, &lines));
  }
  return Joined(lines);
}

/// Returns `text` with a key of the cluster itself set to `value` (YAML text). An empty `value`
/// removes the key.
StatusOr<std::string> WithKey(const std::string& text, const ConfigEdit& edit,
                              const std::string& key, const std::string& value) {
  const YAML::Node root = YAML::Load(text);
  const YAML::Node cluster = FindEntry(root["clusters"], "id", edit.cluster);
  if (cluster.IsNull()) return NotFound("there is no {} in clusters", edit.cluster);
  const YAML::Node now = cluster[key];
  const bool has = now.IsDefined();
  if (value.empty() ? !has : has && FlowText(now) == FlowText(YAML::Load(value))) return text;
  if (cluster.Style() == YAML::EmitterStyle::Flow)
    return FailedPrecondition(
        "cluster {} is written as a single {{...}} mapping, which cannot be edited. Change its {} "
        "manually, then run `sixfoldctl apply`",
        edit.cluster, key);
  Lines lines = SplitLines(text);
  if (has) {
    if (value.empty()) MoveDashToNextKey(cluster, key, &lines);
    SetInBlock(cluster, key, value, &lines);
    return Joined(lines);
  }
  ASSIGN_OR_RETURN(const Extent extent, ExtentOf(lines, cluster, "clusters"));
  const auto indent = static_cast<size_t>(cluster.begin()->first.Mark().column);
  lines.insert(lines.begin() + static_cast<ptrdiff_t>(extent.end),
               fmt::format("{}{}: {}", std::string(indent, ' '), key, FlowText(YAML::Load(value))));
  return Joined(lines);
}

StatusOr<std::string> EditedMapping(std::string_view text, const ConfigEdit& edit) {
  std::string edited(text);
  for (const auto& [name, value] : edit.values) {
    ASSIGN_OR_RETURN(edited, edit.mapping.empty() ? WithKey(edited, edit, name, value)
                                                  : WithName(edited, edit, name, value));
  }
  return edited;
}

/// Adds or removes one mount. The others keep their spelling, which may be a relative path.
StatusOr<std::string> EditedMounts(std::string_view text, const ConfigEdit& edit) {
  const YAML::Node root = YAML::Load(std::string(text));
  const YAML::Node cluster = FindEntry(root["clusters"], "id", edit.cluster);
  const YAML::Node az = cluster.IsNull() ? cluster : FindEntry(cluster["azs"], "name", edit.name);
  if (az.IsNull()) return NotFound("there is no {} in azs", edit.name);
  const std::string& path = edit.values.at(0).second;
  std::vector<std::string> mounts;
  for (const YAML::Node& mount : az["mounts"]) {
    std::error_code error;
    const auto absolute = std::filesystem::absolute(mount.Scalar(), error).lexically_normal();
    if (absolute != path && absolute != path + "/") mounts.push_back(QuotedYaml(mount.Scalar()));
  }
  const bool adds = edit.action == ConfigEdit::Action::kAddMount;
  if (adds == (mounts.size() < az["mounts"].size())) return std::string(text);
  if (adds) mounts.push_back(QuotedYaml(path));
  const std::string list = fmt::format("[{}]", fmt::join(mounts, ", "));
  return EditedList(
      text, {ConfigEdit::Action::kChange, edit.cluster, "azs", edit.name, {{"mounts", list}}});
}

StatusOr<std::string> EditedNodes(std::string_view text, const ConfigEdit& edit) {
  const YAML::Node root = YAML::Load(std::string(text));
  const YAML::Node cluster = FindEntry(root["clusters"], "id", edit.cluster);
  const YAML::Node az = cluster.IsNull() ? cluster : FindEntry(cluster["azs"], "name", edit.name);
  if (az.IsNull()) return NotFound("there is no {} in azs", edit.name);
  std::vector<std::string> nodes;
  Fields fields = {{"name", QuotedYaml(edit.mapping)}};
  size_t position = az["nodes"] ? az["nodes"].size() : 0;
  for (const YAML::Node& node : az["nodes"]) {
    if (node["name"].Scalar() != edit.mapping) {
      nodes.push_back(FlowText(node));
      continue;
    }
    position = nodes.size();
    for (const auto& field : node)
      SetFields({{field.first.Scalar(), FlowText(field.second)}}, &fields);
  }
  SetFields(edit.values, &fields);
  if (!edit.values.empty())
    nodes.insert(nodes.begin() + static_cast<ptrdiff_t>(position), EntryText(fields));
  const std::string list = nodes.empty() ? "" : fmt::format("[{}]", fmt::join(nodes, ", "));
  return EditedList(
      text, {ConfigEdit::Action::kChange, edit.cluster, "azs", edit.name, {{"nodes", list}}});
}

/// Removes a prefix such as "instances[3]" from the key path `place` and returns its index.
/// Returns nullopt if the path does not start with `list`.
std::optional<size_t> TakeIndex(std::string_view list, std::string_view* place) {
  const size_t end = place->find(']');
  if (end == place->npos || !place->starts_with(std::string(list) + "[")) return std::nullopt;
  size_t index = 0;
  std::from_chars(place->data() + list.size() + 1, place->data() + end, index);
  place->remove_prefix(end + 1);
  return index;
}

/// Returns the names of the entries of `list` after the edits, in order.
std::vector<std::string> EntriesAfter(const ClusterConfig& cluster, const ConfigEdits& edits,
                                      std::string_view list) {
  std::vector<std::string> names;
  if (list == "instances")
    for (const InstanceConfig& instance : cluster.instances) names.push_back(instance.id);
  else
    for (const EndpointConfig& endpoint : cluster.endpoints) names.push_back(endpoint.name);
  for (const ConfigEdit& edit : edits) {
    if (list != edit.list) continue;
    if (edit.action == ConfigEdit::Action::kRemove) std::erase(names, edit.name);
    if (edit.action == ConfigEdit::Action::kAdd) names.push_back(edit.name);
  }
  return names;
}

/// Rewrites a validation error to name the entry instead of its position, because the user never
/// sees the rejected file. For example, "c.yaml:12: clusters[0].instances[1].az: missing" becomes
/// "instance db-4: az: missing".
Status RefusedEdit(const Status& refused, const ClusterConfig& cluster, const ConfigEdits& edits) {
  const std::string text(MessageOf(refused));
  std::string_view place = text;
  const auto next = [&place] {
    place.remove_prefix(std::min(place.find_first_not_of(".: "), place.size()));
  };
  place.remove_prefix(std::min(text.find("clusters["), text.size()));
  if (!TakeIndex("clusters", &place)) return refused;
  next();
  for (const std::string_view list : {"instances", "endpoints"}) {
    const auto index = TakeIndex(list, &place);
    if (!index) continue;
    next();
    return InvalidArgument("{} {}: {}", list.substr(0, list.size() - 1),
                           EntriesAfter(cluster, edits, list).at(*index), place);
  }
  return InvalidArgument("{}", place);
}

/// Refuses a new instance whose ID differs from another only in case, and the removal of an
/// instance that an endpoint names, unless one of `edits` also changes that endpoint.
Status CheckInstanceEdit(const ClusterConfig& cluster, const ConfigEdit& edit,
                         const ConfigEdits& edits) {
  if (edit.list != "instances") return OkStatus();
  for (const InstanceConfig& other : cluster.instances)
    if (edit.action == ConfigEdit::Action::kAdd && other.id != edit.name &&
        absl::EqualsIgnoreCase(other.id, edit.name))
      return AlreadyExists("instance {}: the ID differs only in case from {}; choose another",
                           edit.name, other.id);
  if (edit.action != ConfigEdit::Action::kRemove) return OkStatus();
  std::vector<std::string> endpoints;
  for (const ConfigEdit& needed : RemoveInstanceEdits(cluster, edit.name)) {
    const auto same_entry = [&needed](const ConfigEdit& other) {
      return other.list == needed.list && other.name == needed.name;
    };
    if (std::ranges::none_of(edits, same_entry)) endpoints.push_back(needed.name);
  }
  if (endpoints.empty()) return OkStatus();
  return InvalidArgument(
      "cannot remove instance {}: these endpoints name it: {}. Change or remove them first, or use "
      "--cascade",
      edit.name, fmt::join(endpoints, ", "));
}

/// Returns the value that one of `edits` gives to `key` in the entries of `list`, or null.
const std::string* EditedValue(const ConfigEdits& edits, std::string_view list,
                               std::string_view key) {
  for (const ConfigEdit& edit : edits)
    for (const auto& [name, value] : edit.values)
      if (edit.list == list && edit.mapping.empty() && name == key) return &value;
  return nullptr;
}

/// Returns `edits` after those that keep the keys `writer` consistent with them. A change to one
/// instance must not end the default for the others, and one writer needs no such keys.
ConfigEdits WithWriterEdits(const ClusterConfig& cluster, const ConfigEdits& edits) {
  if (cluster.engine_mode != EngineMode::kMultimaster) return edits;
  const std::string* const mode = EditedValue(edits, "", "engine_mode");
  const bool leaves_mode = mode != nullptr && mode->find("multimaster") == mode->npos;
  if (!leaves_mode && EditedValue(edits, "instances", "writer") == nullptr) return edits;
  ConfigEdits all;
  for (const InstanceConfig& instance : cluster.instances) {
    if (!cluster.AcceptsWrites(instance)) continue;
    all.push_back({ConfigEdit::Action::kChange,
                   cluster.id,
                   "instances",
                   instance.id,
                   {{"writer", leaves_mode ? "" : "true"}}});
  }
  all.insert(all.end(), edits.begin(), edits.end());
  return all;
}

}  // namespace

StatusOr<std::string> EditedConfig(std::string_view text, const ConfigEdit& edit) {
  try {
    if (edit.action == ConfigEdit::Action::kAddMount ||
        edit.action == ConfigEdit::Action::kRemoveMount)
      return EditedMounts(text, edit);
    if (edit.action == ConfigEdit::Action::kSetNode) return EditedNodes(text, edit);
    return edit.action == ConfigEdit::Action::kSetNames ? EditedMapping(text, edit)
                                                        : EditedList(text, edit);
  } catch (const YAML::Exception& error) {
    return InvalidArgument("line {}: expected YAML: {}", error.mark.line + 1, error.msg);
  }
}

std::string ManuallyManagedMessage(const Config& config) {
  return fmt::format(
      "{} is managed manually (settings: api_writes_config: false). Edit the file, then run "
      "`sixfoldctl "
      "apply`",
      config.path);
}

StatusOr<Config> EditedConfig(const Config& before, const ConfigEdit& edit) {
  return EditedConfig(before, edit.cluster, {edit});
}

StatusOr<Config> EditedConfig(const Config& before, const std::string& id,
                              const ConfigEdits& edits) {
  ASSIGN_OR_RETURN(const ClusterConfig cluster, before.Cluster(id));
  StatusOr<std::string> text = before.text;
  for (const ConfigEdit& edit : WithStablePorts(cluster, WithWriterEdits(cluster, edits))) {
    RETURN_IF_ERROR(CheckInstanceEdit(cluster, edit, edits));
    if (edit.list == "instances" && IsScaledReader(cluster, edit.name))
      return FailedPrecondition(
          "instance {}: readers with such names are managed by auto scaling. To control their "
          "number, change its min and max",
          edit.name);
    text = EditedConfig(*text, edit);
    if (!text.ok()) return WithContext(text.status(), before.path);
  }
  if (*text != before.text && !cluster.settings.api_writes_config)
    return FailedPrecondition("{}", ManuallyManagedMessage(before));
  std::error_code error;
  const std::string directory = std::filesystem::current_path(error).string();
  auto edited = ParseConfig(*text, before.path, directory, MissingPassword::kIgnore);
  if (!edited.ok()) return RefusedEdit(edited.status(), cluster, edits);
  return edited;
}

std::optional<UniqueFd> LockConfigFile(const std::string& path, bool wait) {
  std::error_code error;
  const auto directory = std::filesystem::canonical(path, error).parent_path();
  UniqueFd lock(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!lock.valid() || ::flock(lock.get(), LOCK_EX | (wait ? 0 : LOCK_NB)) == 0) return lock;
  if (errno == EWOULDBLOCK) return std::nullopt;
  return UniqueFd();
}

Status ReplaceConfig(const Config& before, const std::string& text) {
  if (text == before.text) return OkStatus();
  Status written = ReplaceFileIf(before.path, before.text, text);
  if (written.ok() || written.code() == StatusCode::kAborted) return written;
  return FailedPrecondition(
      "cannot write {}: {}. Edit the file manually, then run `sixfoldctl apply`", before.path,
      MessageOf(written));
}

}  // namespace sixfold::control
