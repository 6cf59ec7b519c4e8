package io.tamada.dcs.zookeeper;

import java.util.List;
import org.apache.zookeeper.data.ACL;

/// The ACL of a node as read.
///
/// @param entries empty if the read has failed
/// @param version the version of the ACL
record AclReply(ZooKeeperReply answer, List<ACL> entries, int version) {}
